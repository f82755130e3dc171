package conclave.cli.shell.subtrees;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.common.SizeOption;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis =
        "[path] [-name glob] [-data text] [-type p|e] [-larger bytes] [-owner session]",
    header = "Print the znodes that match all conditions")
public final class FindCommand implements ShellCommand {
  @Option(names = "-name", paramLabel = "GLOB", description = "Name pattern, such as *.conf.")
  @Nullable String glob;

  @Option(names = "-data", paramLabel = "TEXT", description = "Text that the data contains.")
  @Nullable String data;

  @Option(names = "-type", paramLabel = "TYPE", description = "Persistent (p) or ephemeral (e).")
  @Nullable String type;

  @Option(
      names = "-larger",
      paramLabel = "SIZE",
      converter = SizeOption.class,
      description = "Data larger than this size, such as 500 (bytes) or 4KiB.")
  long larger = -1;

  @Option(
      names = "-owner",
      paramLabel = "SESSION",
      description = "Ephemeral znodes of this session, such as 0x1000000a1b20000.")
  @Nullable String owner;

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      converter = PathText.class,
      defaultValue = "/",
      description = "The top of the subtree. Default: /.")
  String path = "/";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    String glob = this.glob;
    Pattern name = glob == null ? null : pattern(glob);
    String type = this.type;
    if (type != null && !type.matches("[pe]")) {
      throw shell.wrong("-type must be p or e");
    }
    Long session = session(shell);
    String data = this.data;
    Trees.walk(
        shell,
        path,
        (each, stat, children, depth) -> {
          if ((name == null || name.matcher(Paths.name(each)).matches())
              && (type == null || type.equals(type(stat)))
              && stat.dataLength() > larger
              && (session == null || session == stat.ephemeralOwner())
              && (data == null || contains(shell, each, data))) {
            if (shell.json()) {
              shell.printJson(each);
            } else {
              shell.print(each);
            }
          }
        });
  }

  private @Nullable Long session(Shell shell) throws CommandFailure {
    String text = owner;
    if (text == null) {
      return null;
    }
    try {
      return Long.parseUnsignedLong(text.startsWith("0x") ? text.substring(2) : text, 16);
    } catch (NumberFormatException e) {
      throw shell.wrong("-owner must be a session id such as 0x1000000a1b20000");
    }
  }

  /** Converts a glob: * matches any text, ? any character. */
  private static Pattern pattern(String glob) {
    List<String> parts = Stream.of(glob.split("\\*", -1)).map(FindCommand::regex).toList();
    StringBuilder regex = new StringBuilder(parts.getFirst());
    for (int i = 1; i < parts.size(); i++) {
      // The earliest place of a part is the best one, so an atomic group saves all backtracking.
      regex.append(i < parts.size() - 1 ? "(?>.*?" + parts.get(i) + ")" : ".*" + parts.get(i));
    }
    return Pattern.compile(regex.toString(), Pattern.DOTALL);
  }

  private static String regex(String part) {
    return Stream.of(part.split("\\?", -1)).map(Pattern::quote).collect(Collectors.joining("."));
  }

  /**
   * Returns p or e. Container and TTL znodes count as persistent, because clients can't distinguish
   * them.
   */
  private static String type(Stat stat) {
    return stat.ephemeralOwner() == 0 ? "p" : "e";
  }

  private static boolean contains(Shell shell, String path, String text)
      throws CommandFailure, Console.Stopped {
    Outcome<Node> outcome = shell.await(shell.client().getData(path));
    // Treat a znode that was deleted meanwhile, or can't be read, as empty.
    byte[] data = outcome.value().map(Node::data).orElse(null);
    return data != null && new String(data, UTF_8).contains(text);
  }
}
