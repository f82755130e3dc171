package conclave.cli.shell.znodes;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.PathText;
import conclave.cli.common.StatText;
import conclave.cli.common.ValueFile;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.ConclaveClient;
import conclave.protocol.Stat;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "path data [-s] [-v version] [-b]",
    header = "Replace the data of a znode",
    footer = {
      "  conclave set /config/url https://example.org",
      "  conclave set -v 3 /config/url https://example.org   # only if it has version 3",
      "  conclave set --file logo.png /config/logo"
    })
public final class SetCommand implements ShellCommand {
  @Parameters(
      index = "0",
      paramLabel = "PATH",
      converter = PathText.class,
      description = "The znode.")
  String path = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DATA",
      description = "The new data, as UTF-8. Put -- before data that begins with a dash.")
  @Nullable String data;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the new data from a file, or from standard input (-).")
  @Nullable String file;

  @Option(names = "-s", description = "Print the metadata after the change.")
  boolean stat;

  @Option(names = "-v", paramLabel = "VERSION", description = "Only if the data has this version.")
  int version = ConclaveClient.ANY_VERSION;

  @Option(names = "-b", description = "The data is given in base64.")
  boolean base64;

  record Shown(String set, StatText.Shown stat) {}

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    byte[] bytes = bytes(shell);
    Stat after = shell.ask(client -> client.setData(path, bytes, version));
    if (shell.json()) {
      shell.printJson(new Shown(path, StatText.json(after)));
    } else if (stat) {
      shell.printStat(after);
    }
  }

  private byte[] bytes(Shell shell) throws CommandFailure {
    if ((data == null) == (file == null)) {
      throw shell.wrong(
          data == null
              ? "too few arguments: DATA is missing"
              : "--file can't be combined with DATA");
    }
    if (data == null) {
      return ValueFile.read(String.valueOf(file));
    }
    try {
      return base64 ? Base64.getDecoder().decode(data) : data.getBytes(StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw shell.wrong("with -b the data must be base64");
    }
  }
}
