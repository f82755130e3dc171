package conclave.cli.shell.watches;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.session.Watches;
import conclave.cli.shell.terminal.Console;
import conclave.client.Registration;
import conclave.client.WatchMode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis =
        "[-m mode] path # optional mode is one of [PERSISTENT, PERSISTENT_RECURSIVE] - default is PERSISTENT_RECURSIVE",
    header = "Set a persistent watch")
public final class AddWatchCommand implements ShellCommand {
  @Option(
      names = "-m",
      paramLabel = "MODE",
      description = "PERSISTENT, or PERSISTENT_RECURSIVE (default) for the whole subtree.")
  @Nullable String mode;

  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    WatchMode mode = mode(shell);
    Registration watch = shell.await(shell.client().addWatch(path, mode, shell.watches()::print));
    shell
        .watches()
        .add(
            path,
            mode == WatchMode.PERSISTENT
                ? Watches.Kind.PERSISTENT
                : Watches.Kind.PERSISTENT_RECURSIVE,
            watch::close);
  }

  private WatchMode mode(Shell shell) throws CommandFailure {
    String text = mode;
    try {
      return text == null
          ? WatchMode.PERSISTENT_RECURSIVE
          : WatchMode.valueOf(text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw shell.wrong("unknown mode " + text);
    }
  }
}
