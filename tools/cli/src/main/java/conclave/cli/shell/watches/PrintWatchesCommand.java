package conclave.cli.shell.watches;

import conclave.cli.common.CommandFailure;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "on|off", header = "Print or set whether watch events are printed")
public final class PrintWatchesCommand implements ShellCommand {
  @Parameters(arity = "0..1", paramLabel = "on|off", description = "The new value.")
  @Nullable String value;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    if (value == null) {
      shell.print("printwatches is " + (shell.watches().isPrinting() ? "on" : "off"));
      return;
    }
    switch (value) {
      case "on" -> shell.watches().setPrinting(true);
      case "off" -> shell.watches().setPrinting(false);
      default -> throw shell.wrong("use on or off");
    }
  }
}
