package conclave.cli.shell.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StatText;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.http.TextFiles;
import conclave.protocol.FileText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    customSynopsis =
        "[-s] [-v version] [[-file path] | [-members serverID=host:port1:port2;port3[,...]*]] | [-add serverId=host:port1:port2;port3[,...]]* [-remove serverId[,...]*]",
    header = "Change the members of the ensemble")
public final class ReconfigCommand implements ShellCommand {
  @Option(names = "-s", description = "Also print the metadata.")
  boolean stat;

  @Option(
      names = "-v",
      paramLabel = "VERSION",
      description = "Only if the configuration has this version, in hexadecimal.")
  @Nullable String version;

  @Option(
      names = "-file",
      paramLabel = "FILE",
      description = "The new members, as server.N lines in a file.")
  @Nullable Path file;

  @Option(names = "-members", paramLabel = "SERVERS", description = "The new members.")
  @Nullable String members;

  @Option(names = "-add", paramLabel = "SERVERS", description = "Servers to add.")
  @Nullable String added;

  @Option(names = "-remove", paramLabel = "IDS", description = "Ids of servers to remove.")
  @Nullable String removed;

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    boolean whole = file != null || members != null;
    boolean change = added != null || removed != null;
    if (!whole && !change) {
      throw shell.wrong("no change given");
    }
    if (whole && change) {
      throw shell.wrong(
          "Can't use -file or -members together with -add or -remove (mixing incremental and"
              + " non-incremental modes is not allowed)");
    }
    if (file != null && members != null) {
      throw shell.wrong(
          "Can't use -file and -members together (conflicting non-incremental modes)");
    }
    String all = file == null ? lower(members) : read(file);
    long expected = version(shell);
    Node node =
        shell.ask(client -> client.reconfigure(lower(added), lower(removed), all, expected));
    byte[] data = node.data();
    String text = data == null ? "" : new String(data, UTF_8);
    if (shell.json()) {
      shell.printJson(new ConfigCommand.Shown(text, StatText.json(node.stat())));
      return;
    }
    shell.print("Committed new configuration:");
    shell.print(text);
    if (stat) {
      shell.printStat(node.stat());
    }
  }

  private static @Nullable String lower(@Nullable String text) {
    return text == null ? null : text.toLowerCase(Locale.ROOT);
  }

  /** Parses the expected version, which is hexadecimal like in ZooKeeper's output. */
  private long version(Shell shell) throws CommandFailure {
    String text = version;
    try {
      return text == null ? ConclaveClient.ANY_VERSION : Long.parseLong(text, 16);
    } catch (NumberFormatException e) {
      throw shell.wrong("-v must be followed by a long (configuration version)");
    }
  }

  /** Returns the members in a file, in the format of a request. */
  public static String read(Path file) throws CommandFailure {
    try {
      String text = TextFiles.decode(TextFiles.bytes(file));
      // A line that isn't recognised would remove its server from the ensemble.
      String invisible = FileText.lineWithInvisible(text);
      if (invisible != null) {
        throw new CommandFailure(ExitCode.USAGE, file + ": " + invisible + ".");
      }
      return EnsembleText.members(text);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "The file " + file + " can't be read: " + e.getMessage() + ".", e);
    }
  }
}
