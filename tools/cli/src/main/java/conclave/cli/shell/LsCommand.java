package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.common.StatText;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Outcome;
import conclave.client.Watched;
import conclave.recipes.json.Json;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "[-s] [-w] [-R] [path]",
    header = "List the children of a znode",
    footer = {
      "  conclave ls /",
      "  conclave ls -R /config          # the whole subtree",
      "  conclave ls -w /members         # then wait for the next change"
    })
final class LsCommand implements ShellCommand {
  /**
   * On a terminal, lists of at least this length are printed one name per line, so that they can be
   * paged.
   */
  private static final int MANY = 100;

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      converter = PathText.class,
      defaultValue = "/",
      description = "The znode. Default: /.")
  String path = "/";

  @Option(names = "-s", description = "Also print the metadata of the znode.")
  boolean stat;

  @Option(names = "-w", description = "Also set a watch that reports the next change.")
  boolean watch;

  @Option(names = "-R", description = "List the whole subtree, with full paths.")
  boolean recursive;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    ConclaveClient client = shell.client();
    if (recursive) {
      Walk.below(
          shell,
          path,
          each -> ask(shell, client, each),
          (each, children, depth) -> {
            if (shell.json()) {
              shell.printJson(each);
            } else {
              shell.print(each);
            }
            return true;
          });
      return;
    }
    Children children = shell.result(ask(shell, client, path));
    List<String> names = children.names().stream().sorted().toList();
    if (shell.json()) {
      Map<String, @Nullable Object> object = Json.object("path", path, "children", names);
      if (stat) {
        object.put("stat", StatText.object(children.stat()));
      }
      shell.printJson(object);
      return;
    }
    print(shell, names);
    if (stat) {
      shell.printStat(children.stat());
    }
  }

  private static void print(Shell shell, List<String> names) throws Console.Stopped {
    if (!shell.isPlain() && (!shell.console().isInteractive() || names.size() <= MANY)) {
      shell.print("[" + String.join(", ", names) + "]");
      return;
    }
    for (String name : names) {
      shell.print(name);
    }
  }

  private CompletableFuture<Outcome<Children>> ask(
      Shell shell, ConclaveClient client, String path) {
    if (!watch) {
      return client.getChildren(path);
    }
    return client
        .getChildrenAndWatch(path)
        .thenApply(
            outcome -> {
              if (outcome instanceof Outcome.Done<Watched<Children>> done) {
                shell.watch(path, Watches.Kind.CHILDREN, done.result().event());
              }
              return outcome.map(Watched::value);
            });
  }
}
