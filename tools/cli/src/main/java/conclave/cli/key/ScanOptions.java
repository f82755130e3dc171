package conclave.cli.key;

import conclave.admin.keys.KeyClient;
import conclave.cli.common.CommandFailure;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The options of the subcommands that print a range. */
final class ScanOptions {
  @Option(names = "--rev", paramLabel = "N", description = "Read at this revision.")
  long revision;

  @Option(names = "--limit", paramLabel = "N", description = "Print at most N keys.")
  long limit;

  /** Prints keys while the output is open, and returns their number. */
  long print(
      KeyClient client, KeyRange range, boolean withValues, KeyOutput out, Consumer<KeyValue> print)
      throws CommandFailure {
    KeySubcommand.requireNotNegative("--rev", revision);
    KeySubcommand.requireNotNegative("--limit", limit);
    long[] printed = {0};
    client.scan(
        range,
        revision,
        withValues,
        key -> {
          print.accept(key);
          return ++printed[0] != limit && out.isOpen();
        });
    return printed[0];
  }
}
