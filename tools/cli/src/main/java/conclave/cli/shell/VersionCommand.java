package conclave.cli.shell;

import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.recipes.json.Json;
import picocli.CommandLine.Command;

@Command(header = "Print the version of this shell")
final class VersionCommand implements ShellCommand {
  private final String version;

  VersionCommand(String version) {
    this.version = version;
  }

  @Override
  public void run(Shell shell) throws Console.Stopped {
    if (shell.json()) {
      shell.printJson(Json.object("version", version));
    } else {
      shell.print("ZooKeeper CLI version: " + version);
    }
  }
}
