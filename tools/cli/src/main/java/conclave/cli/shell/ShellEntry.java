package conclave.cli.shell;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.CredentialOptions;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.Tty;
import conclave.protocol.FileText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code conclave shell}: reads the options, and runs commands from arguments, standard input or a
 * terminal.
 */
@Command(
    name = "shell",
    header = "Type commands line by line, as in zkCli",
    description =
        "The shell has all commands of zkCli and additional ones, such as tree, find, export "
            + "and top; \"help\" lists them. Without a terminal, it runs the lines of standard "
            + "input, and continues after errors.",
    footer = {
      "@|bold Exit status (of the last command that failed):|@",
      "  0    Done.",
      "  1    A server refused a request; for diff: there are differences.",
      "  2    Wrong arguments.",
      "  3    No server answered, or the session ended.",
      "  127  The command was not found.",
      "  130  The command was interrupted by Ctrl-C.",
      "",
      "@|bold Environment:|@",
      "  CONCLAVE_HISTORY  History file. Default: ~/.conclave_history.",
      "  NO_COLOR          Set to 1 to turn off colours.",
      "",
      "@|bold Examples:|@",
      "  conclave shell",
      "  conclave shell zk1:2181,zk2:2181/app",
      "  conclave shell -e 'ls /' -e 'get /config'",
      "  conclave shell -server zk1:2181 ls -s /     # as zkCli.sh is called",
      "  conclave shell --json -e 'get /config' | jq .data"
    })
public final class ShellEntry implements Callable<Integer> {
  private static final int SESSION_TIMEOUT_MS = 30_000;

  @Parameters(
      arity = "0..*",
      paramLabel = "HOSTS|COMMAND",
      description =
          "host:port[,host:port...][/chroot], then a command. Default: $CONCLAVE_SERVER, "
              + "else localhost:2181, and no command.")
  List<String> words = new ArrayList<>();

  @Option(
      names = {"-server", "--server"},
      paramLabel = "HOSTS",
      description = "The hosts, as in zkCli. All arguments then belong to the command.")
  @Nullable String server;

  @Option(
      names = {"-e"},
      paramLabel = "LINE",
      description = "Run this line and exit. May be repeated.")
  List<String> lines = new ArrayList<>();

  @Option(names = "--json", description = "Print results as JSON, one value per line.")
  boolean json;

  @Option(
      names = {"-timeout", "--timeout"},
      paramLabel = "MS",
      description = "Session timeout in milliseconds. Default: 30000.")
  int timeoutMs = SESSION_TIMEOUT_MS;

  @Option(
      names = {"-r", "--read-only"},
      description = "Accept a server that has lost its quorum.")
  boolean readOnly;

  @Option(
      names = {"-waitforconnection", "--wait"},
      description = "If no server answers, retry for up to a session timeout.")
  boolean wait;

  @Option(
      names = {"-client-configuration", "--client-configuration"},
      paramLabel = "FILE",
      description = "Properties of ZooKeeper's client, such as zookeeper.ssl.trustStore.location.")
  @Nullable String clientConfiguration;

  @Mixin CredentialOptions credentials = new CredentialOptions();

  @Option(names = "--debug", description = "Print stack traces of errors.")
  boolean debug = Boolean.getBoolean("conclave.debug");

  private final String version;

  /**
   * @param version the output of the command {@code version}
   */
  public ShellEntry(String version) {
    this.version = version;
  }

  @Override
  public Integer call() throws CommandFailure, IOException {
    Commands commands = Commands.all(version, System::getenv);
    String servers = servers(commands);
    if (timeoutMs < 1) {
      throw new CommandFailure(ExitCode.USAGE, "-timeout must be at least 1.");
    }
    Format format = json ? Format.JSON : Format.ZKCLI;
    boolean interactive = lines.isEmpty() && words.isEmpty() && Tty.isInteractive();
    SessionOpener sessions =
        new SessionOpener(
            timeoutMs,
            readOnly,
            interactive,
            wait ? timeoutMs : 0,
            credentials.read(),
            clientConfiguration);
    if (interactive) {
      return Interactive.run(commands, sessions, servers, format, debug);
    }
    PrintStream out = StandardOutput.open(false);
    Console console = new PipeConsole(out, System.err);
    try (Shell shell = new Shell(console, sessions, commands, servers, format, debug)) {
      return runAll(shell);
    }
  }

  /**
   * Returns the servers. If the first word is not a command, it names them; options between it and
   * the command are parsed here. With {@code -server}, all words belong to the command, as in
   * zkCli.
   */
  private String servers(Commands commands) {
    String named = server;
    if (named == null && !words.isEmpty() && !commands.has(words.get(0))) {
      List<String> rest = words.subList(1, words.size());
      named = words.get(0);
      if (!rest.isEmpty() && rest.get(0).startsWith("-")) {
        List<String> before = lines;
        lines = new ArrayList<>();
        words = new ArrayList<>();
        new CommandLine(this).setStopAtPositional(true).parseArgs(rest.toArray(String[]::new));
        lines.addAll(0, before);
      } else {
        words = new ArrayList<>(rest);
      }
    }
    if (named != null) {
      return named;
    }
    String fromEnvironment = System.getenv("CONCLAVE_SERVER");
    return fromEnvironment == null || fromEnvironment.isBlank()
        ? OneCommand.DEFAULT_SERVERS
        : fromEnvironment;
  }

  private int runAll(Shell shell) throws CommandFailure, IOException {
    try {
      shell.connect(shell.servers());
    } catch (Console.Stopped e) {
      return Shell.INTERRUPTED;
    }
    if (!words.isEmpty()) {
      return shell.execute(words);
    }
    int failed = ExitCode.DONE;
    if (!lines.isEmpty()) {
      for (String line : lines) {
        int code = shell.execute(line);
        failed = code == ExitCode.DONE ? failed : code;
      }
      return failed;
    }
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null && !shell.isOver(); line = in.readLine()) {
      // In any line, because scripts may be concatenated files.
      int code = shell.execute(FileText.withoutMark(line));
      failed = code == ExitCode.DONE ? failed : code;
    }
    return failed;
  }
}
