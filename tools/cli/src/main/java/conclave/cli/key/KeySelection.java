package conclave.cli.key;

import conclave.admin.keys.KeyText;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.keyspace.KeyRange;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select one key, or all keys with a prefix. */
final class KeySelection {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the prefix.")
  String text = "";

  @Option(names = "--prefix", description = "Select all keys that begin with KEY.")
  boolean isPrefix;

  KeyRange range() {
    return isPrefix ? KeyText.prefix(text) : KeyText.key(text);
  }

  /** Fails if a single key was not found. A prefix may have no keys. */
  void requireFound(long keys) throws CommandFailure {
    if (keys == 0 && !isPrefix) {
      throw new CommandFailure(ExitCode.REFUSED, "Key does not exist: " + text);
    }
  }
}
