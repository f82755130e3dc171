package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.Credentials;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "scheme auth | -f file",
    header = "Add credentials to the session, as in addauth digest user:password")
final class AddAuthCommand implements ShellCommand {
  @Option(
      names = "-f",
      paramLabel = "FILE",
      description = "Read credentials from a file, with scheme:credentials on each line.")
  @Nullable Path file;

  @Parameters(arity = "0..2", paramLabel = "CREDENTIALS", description = "Scheme and credentials.")
  List<String> credentials = new ArrayList<>();

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    Path file = this.file;
    if ((file == null) == credentials.isEmpty()) {
      throw shell.wrong("give a scheme and credentials, or a file");
    }
    if (file == null) {
      String secret = credentials.size() > 1 ? credentials.get(1) : "";
      shell.await(
          shell.client().addAuth(credentials.get(0), secret.getBytes(StandardCharsets.UTF_8)));
      return;
    }
    for (Credentials each : Credentials.read(file)) {
      shell.await(shell.client().addAuth(each.scheme(), each.secret()));
    }
  }
}
