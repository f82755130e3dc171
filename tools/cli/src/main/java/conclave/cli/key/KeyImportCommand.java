package conclave.cli.key;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyExport;
import conclave.admin.keys.KeyImport;
import conclave.admin.keys.KeyImport.Existing;
import conclave.admin.keys.KeyText;
import conclave.admin.memory.Memory;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.KeyFailure;
import conclave.cli.common.ValueFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "import",
    header = "Write the keys of an export",
    description =
        "Checks the whole file, the existing keys, the sizes and the permissions before it writes. "
            + "An overwritten key keeps its lease. Other clients can see a partial import.",
    footer = {
      "  conclave key import config.json",
      "  conclave key import -u --dry-run config.json /staging/config/"
    })
final class KeyImportCommand extends KeySubcommand {

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The export, or - for standard input.")
  String file = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The target prefix. Default: the exported prefix.")
  @Nullable String prefix;

  @Option(
      names = {"-u", "--overwrite"},
      description = "Overwrite existing keys.")
  boolean overwrites;

  @Option(names = "--skip-existing", description = "Leave existing keys as they are.")
  boolean skips;

  @Option(names = "--dry-run", description = "Only print what would be written.")
  boolean dryRun;

  @Override
  void run(KeyClient client, KeyOutput out) throws CommandFailure {
    if (overwrites && skips) {
      throw new CommandFailure(ExitCode.USAGE, "Use either -u or --skip-existing.");
    }
    try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file));
        KeyExport export = KeyExport.read(in, Memory.UNLIMITED)) {
      importAll(client, export, out);
    } catch (IOException e) {
      throw ValueFile.unreadable(file, e);
    }
  }

  private void importAll(KeyClient client, KeyExport export, KeyOutput out) throws CommandFailure {
    KeyImport work =
        new KeyImport(
            client,
            export,
            prefix == null ? export.prefix() : KeyText.parse(prefix),
            overwrites ? Existing.OVERWRITE : skips ? Existing.SKIP : Existing.FAIL);
    try {
      if (dryRun) {
        work.plan((action, key) -> printStep(action, KeyText.of(key), out));
      } else {
        printResult(work.run(), out);
      }
    } catch (KeyException e) {
      throw KeyFailure.of(e, outcome(e, work.written()));
    }
  }

  private static String outcome(KeyException failure, int written) {
    if (written > 0 || failure.kind() == KeyException.Kind.OUTCOME_UNKNOWN) {
      return "At least %s keys were written. Repeat the import with -u or --skip-existing."
          .formatted(written);
    }
    return "Nothing was changed. "
        + (failure.kind() == KeyException.Kind.EXISTS
            ? "Use -u to overwrite existing keys, or --skip-existing."
            : KeyFailure.advice(failure));
  }

  private void printStep(KeyImport.Action action, String key, KeyOutput out) {
    String word = action.name().toLowerCase(Locale.ROOT);
    if (json) {
      out.json(new KeyOutput.Step(word, key));
    } else {
      out.line("would " + word + " " + key);
    }
  }

  private void printResult(KeyImport.Result result, KeyOutput out) {
    if (json) {
      out.json(result);
    } else {
      out.line(
          "%s created, %s overwritten, %s skipped."
              .formatted(result.created(), result.overwritten(), result.skipped()));
    }
  }
}
