package conclave.cli.shell.watches;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Refusals;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.session.Watches;
import conclave.cli.shell.terminal.Console;
import conclave.protocol.Paths;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code -l} is accepted and ignored, because the client always removes its local watches, even
 * without a connection.
 */
@Command(
    customSynopsis = "path [-c|-d|-a] [-l]",
    header = "Remove this session's watches on a znode")
public final class RemoveWatchesCommand implements ShellCommand {
  @Option(names = "-c", description = "Only watches on the children.")
  boolean children;

  @Option(names = "-d", description = "Only watches on the data.")
  boolean data;

  @Option(names = "-p", description = "Only persistent watches.")
  boolean persistent;

  @Option(names = "-r", description = "Only persistent recursive watches.")
  boolean recursive;

  @Option(names = "-a", description = "All kinds (default).")
  boolean any;

  @Option(names = "-l", description = "Accepted and ignored.")
  boolean local;

  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    shell.client();
    String problem = Paths.problem(path);
    if (problem != null) {
      throw new CommandFailure(ExitCode.USAGE, "\"" + path + "\": " + problem + ".");
    }
    if (!shell.watches().remove(path, kinds())) {
      throw new CommandFailure(ExitCode.REFUSED, Refusals.noWatcher(path));
    }
  }

  private Predicate<Watches.Kind> kinds() {
    if (children) {
      return kind -> kind == Watches.Kind.CHILDREN;
    }
    if (data) {
      return kind -> kind == Watches.Kind.DATA;
    }
    if (persistent) {
      return kind -> kind == Watches.Kind.PERSISTENT;
    }
    if (recursive) {
      return kind -> kind == Watches.Kind.PERSISTENT_RECURSIVE;
    }
    return kind -> true;
  }
}
