package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.DataText;
import conclave.cli.common.ExitCode;
import conclave.cli.common.PathText;
import conclave.recipes.json.Json;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares two subtrees. As with diff(1), the exit code is 1 if there are differences. */
@Command(
    customSynopsis = "[-v] left right",
    header = "Compare two subtrees: - only left, + only right, ~ other data")
final class DiffCommand implements ShellCommand {
  @Option(names = "-v", description = "Also print the data.")
  boolean data;

  @Parameters(
      index = "0",
      paramLabel = "PATH",
      converter = PathText.class,
      description = "The left subtree.")
  String left = "";

  @Parameters(
      index = "1",
      paramLabel = "PATH",
      converter = PathText.class,
      description = "The right subtree.")
  String right = "";

  /** Wraps data that may be null, because the map can't contain null. */
  private record Content(byte @Nullable [] data) {
    boolean isLike(Content other) {
      return Arrays.equals(data, other.data);
    }
  }

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    Map<String, Content> ofLeft = read(shell, left);
    Map<String, Content> ofRight = read(shell, right);
    Map<String, Content> both = new TreeMap<>(ofLeft);
    both.putAll(ofRight);
    boolean differ = false;
    for (String path : both.keySet()) {
      Content mine = ofLeft.get(path);
      Content other = ofRight.get(path);
      if (mine == null || other == null || !mine.isLike(other)) {
        differ = true;
        print(shell, path, mine, other, data);
      }
    }
    shell.exitCode(differ ? ExitCode.REFUSED : ExitCode.DONE);
  }

  private static Map<String, Content> read(Shell shell, String top)
      throws CommandFailure, Console.Stopped {
    Map<String, Content> found = new TreeMap<>();
    TreeReader.read(
        shell,
        top,
        (path, node, acl) -> found.put(Export.relative(top, path), new Content(node.data())));
    return found;
  }

  private static void print(
      Shell shell, String path, @Nullable Content left, @Nullable Content right, boolean data)
      throws Console.Stopped {
    if (shell.json()) {
      String kind = left == null ? "onlyRight" : right == null ? "onlyLeft" : "data";
      shell.printJson(Json.object("difference", kind, "path", path));
      return;
    }
    Style style = shell.console().style();
    if (left == null && right != null) {
      shell.printStyled(
          style.good("+ " + path) + (data ? style.plain("  " + DataText.whole(right.data)) : ""));
    } else if (right == null && left != null) {
      shell.printStyled(
          style.error("- " + path) + (data ? style.plain("  " + DataText.whole(left.data)) : ""));
    } else if (left != null && right != null) {
      shell.printStyled(style.news("~ " + path));
      if (data) {
        shell.printStyled("    " + style.error("- " + DataText.whole(left.data)));
        shell.printStyled("    " + style.good("+ " + DataText.whole(right.data)));
      }
    }
  }
}
