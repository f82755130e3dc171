package conclave.cli.shell.znodes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.DataText;
import conclave.cli.common.ExitCode;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.http.TextFiles;
import conclave.protocol.FileText;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "path", header = "Change the data of a znode in $EDITOR")
public final class EditCommand implements ShellCommand {
  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  private final Function<String, @Nullable String> environment;

  /**
   * @param environment returns the values of {@code VISUAL} and {@code EDITOR}
   */
  public EditCommand(Function<String, @Nullable String> environment) {
    this.environment = environment;
  }

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    Node node = shell.ask(client -> client.getData(path));
    byte @Nullable [] data = node.data();
    String before = data == null ? "" : DataText.text(data);
    if (before == null) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          path + " does not contain text; use \"get -b\" and \"set -b\" with base64.");
    }
    try {
      // File systems allow 255 bytes, and the locale may allow only ASCII.
      String name = Paths.name(path).replaceAll("[^\\w.-]", "_");
      Path file =
          Files.createTempFile(name.substring(0, Math.min(name.length(), 100)) + "-", ".txt");
      Files.writeString(file, before, UTF_8);
      String after = edit(shell, file, before);
      if (after.equals(before)) {
        shell.print("Nothing has changed.");
        Files.delete(file);
        return;
      }
      store(shell, path, node, after, file);
      Files.delete(file);
    } catch (CharacterCodingException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "The edited text can't be read: " + e.getMessage() + ".", e);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "The editor could not be run: " + e.getMessage() + ".", e);
    }
  }

  private String edit(Shell shell, Path file, String before)
      throws IOException, CommandFailure, Console.Stopped {
    // The variable may contain arguments, so run the editor in a shell, which splits them.
    List<String> command = List.of("sh", "-c", editor() + " \"$1\"", "sh", file.toString());
    int code = shell.console().runProgram(command);
    if (code != 0) {
      Files.delete(file);
      throw new CommandFailure(
          ExitCode.REFUSED, "The editor exited with code " + code + "; nothing was changed.");
    }
    // A byte-order mark is kept if it belongs to the data, and not if the editor has added it.
    boolean hadMark = before.startsWith(FileText.BYTE_ORDER_MARK);
    String after = hadMark ? Files.readString(file, UTF_8) : TextFiles.read(file);
    // Remove the newline that many editors append to the last line.
    return !before.endsWith("\n") && after.endsWith("\n")
        ? after.substring(0, after.length() - 1)
        : after;
  }

  private String editor() {
    for (String name : List.of("VISUAL", "EDITOR")) {
      String value = environment.apply(name);
      if (value != null && !value.isBlank()) {
        return value;
      }
    }
    return "vi";
  }

  private static void store(Shell shell, String path, Node node, String after, Path file)
      throws CommandFailure, Console.Stopped {
    Outcome<Stat> outcome =
        shell.await(shell.client().setData(path, after.getBytes(UTF_8), node.stat().version()));
    if (outcome.was(Refusal.BAD_VERSION)) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "version No is not valid : "
              + path
              + "; another client has changed the data since. Your text is in "
              + file
              + ".");
    }
    Stat stat = shell.result(CompletableFuture.completedFuture(outcome));
    shell.print("Set " + path + ", version " + stat.version() + ".");
  }
}
