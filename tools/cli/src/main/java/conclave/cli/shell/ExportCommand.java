package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.PathText;
import conclave.cli.common.PrivateFile;
import conclave.recipes.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "path [file]",
    header = "Export a subtree with data and ACLs as JSON, without ephemeral znodes")
final class ExportCommand implements ShellCommand {
  @Parameters(
      index = "0",
      paramLabel = "PATH",
      converter = PathText.class,
      description = "The subtree.")
  String top = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The output file. Default: standard output.")
  @Nullable String file;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    List<String> znodes = new ArrayList<>();
    List<String> leftOut = new ArrayList<>();
    TreeReader.read(
        shell,
        top,
        (path, node, acl) -> {
          if (node.stat().ephemeralOwner() != 0) {
            leftOut.add(path);
          } else if (!Export.isServersOwn(shell.servers(), top, path)) {
            znodes.add(Json.line(Export.object(Export.relative(top, path), node.data(), acl)));
          }
        });
    String text =
        "{\"format\":"
            + Json.line(Export.FORMAT)
            + ",\"path\":"
            + Json.line(top)
            + ",\"znodes\":[\n"
            + String.join(",\n", znodes)
            + "\n]}";
    String file = this.file;
    if (file == null) {
      for (String line : text.split("\n", -1)) {
        shell.print(line);
      }
    } else {
      write(file, text + "\n");
    }
    shell.tell(
        znodes.size()
            + (znodes.size() == 1 ? " znode" : " znodes")
            + where(file)
            + (leftOut.isEmpty() ? "." : "; " + leftOut.size() + " ephemeral skipped."));
  }

  private static String where(@Nullable String file) {
    return file == null ? "" : " in " + file;
  }

  private static void write(String file, String text) throws CommandFailure {
    try {
      PrivateFile.write(Path.of(file), text);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "The file " + file + " can't be written: " + e.getMessage() + ".", e);
    }
  }
}
