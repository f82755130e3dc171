package conclave.cli.key;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyJson;
import conclave.admin.keys.KeyText;
import conclave.cli.common.CommandFailure;
import conclave.keyspace.KeyValue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "ls",
    header = "List the keys with a prefix",
    description = "Prints one key on each line, in order. --json adds revisions and leases.",
    footer = {"  conclave key ls", "  conclave key ls --limit 10 /registry/pods/"})
final class KeyListCommand extends KeySubcommand {
  @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
  String prefix = "";

  @Mixin ScanOptions scan = new ScanOptions();

  @Override
  void run(KeyClient client, KeyOutput out) throws CommandFailure {
    scan.print(client, KeyText.prefix(prefix), false, out, key -> print(key, out));
  }

  private void print(KeyValue key, KeyOutput out) {
    if (json) {
      out.json(KeyJson.of(key, false));
    } else {
      out.line(KeyText.of(key.key()));
    }
  }
}
