package conclave.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.keys.KeyRanges;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.keyspace.KeyRange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select keys of the etcd API instead of a znode. */
final class KeyOptions {
  @Option(names = "--key", order = 53, description = "With --from: PATH is a key of the etcd API.")
  boolean key;

  @Option(
      names = "--prefix",
      order = 54,
      description = "With --from: PATH is a prefix of such keys.")
  boolean prefix;

  /** Returns the selected keys; null if the argument is the path of a znode. */
  @Nullable KeyRange range(String argument) throws CommandFailure {
    if (key && prefix) {
      throw new CommandFailure(ExitCode.USAGE, "Use either --key or --prefix.");
    }
    byte[] first = argument.getBytes(UTF_8);
    return prefix ? KeyRanges.prefix(first) : key ? KeyRange.of(first) : null;
  }
}
