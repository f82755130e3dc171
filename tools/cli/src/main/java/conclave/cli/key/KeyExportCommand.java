package conclave.cli.key;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.files.PrivateFiles;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyExport;
import conclave.admin.keys.KeyJson;
import conclave.admin.keys.KeyText;
import conclave.admin.memory.Memory;
import conclave.admin.subtree.Spool;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.keyspace.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "export",
    header = "Write the keys with a prefix as JSON",
    description =
        "Reads all keys at one revision. Keys with a lease are left out, and named on standard "
            + "error. The console has the same format.",
    footer = {"  conclave key export /config/ -o config.json", "  conclave key export > all.json"})
final class KeyExportCommand extends KeySubcommand {
  private static final int NAMED_LEASES = 20;

  @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
  String prefix = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Write a file that only you can read. Default: standard output.")
  @Nullable Path file;

  private long leased;

  private record Exported(long exported, long leased) {}

  @Override
  void run(KeyClient client, KeyOutput out) throws CommandFailure {
    if (file == null) {
      export(client, (bytes, text) -> out.text(text.get()));
      return;
    }
    long exported = exportTo(file, client);
    if (json) {
      out.json(new Exported(exported, leased));
    } else {
      out.line(exported + " exported to " + file + ".");
    }
  }

  /** Replaces the file only when the export is complete. */
  private long exportTo(Path path, KeyClient client) throws CommandFailure {
    try (Spool complete = new Spool(Memory.UNLIMITED)) {
      long exported = export(client, (bytes, text) -> complete.add(text.get().getBytes(UTF_8)));
      PrivateFiles.write(path, complete.concatenated());
      return exported;
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "The file " + path + " can't be written: " + e + ".", e);
    }
  }

  private long export(KeyClient client, KeyExport.Sink sink) {
    long exported = KeyExport.write(client, KeyText.parse(prefix), sink, this::nameLeased);
    if (leased > NAMED_LEASES) {
      KeyOutput.note(
          "Left out %s more keys with a lease; \"conclave key ls --json\" shows all leases."
              .formatted(leased - NAMED_LEASES));
    }
    return exported;
  }

  private void nameLeased(KeyValue key) {
    if (++leased <= NAMED_LEASES) {
      KeyOutput.note(
          "Left out %s: it has the lease %s."
              .formatted(KeyText.of(key.key()), KeyJson.lease(key.lease())));
    }
  }
}
