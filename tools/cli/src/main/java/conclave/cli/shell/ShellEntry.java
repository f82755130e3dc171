package conclave.cli.shell;

import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.Errors;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.Timeouts;
import conclave.cli.common.Tty;
import conclave.cli.shell.session.Format;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.terminal.Console;
import conclave.cli.shell.terminal.PipeConsole;
import conclave.protocol.FileText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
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
  private static final int MOST_INVALID_LINES = 1_000;

  @Parameters(
      arity = "0..*",
      paramLabel = "HOSTS|COMMAND",
      description =
          "host:port[,host:port...][/chroot], then a command. With --server, all "
              + "arguments belong to the command.")
  List<String> words = new ArrayList<>();

  @Option(
      names = {"-e"},
      paramLabel = "LINE",
      description = "Run this line and exit. May be repeated.")
  List<String> lines = new ArrayList<>();

  @Option(names = "--json", description = "Print results as JSON, one value per line.")
  boolean json;

  @Option(
      names = {"-timeout", "--timeout"},
      paramLabel = "DURATION",
      converter = DurationOption.Millis.class,
      description = "Session timeout; a bare number means milliseconds. Default: 30s.")
  Duration timeout = Duration.ofSeconds(30);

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
  @Nullable Path clientConfiguration;

  /**
   * For zkCli.sh: the last command decides the exit code, most failures have the code 1, and events
   * go to standard output.
   */
  @Option(names = "--as-zkcli", hidden = true)
  boolean isZkCli;

  @Mixin TargetOptions connection = new TargetOptions();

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
  public Integer call() throws IOException {
    int code;
    try {
      code = run();
    } catch (CommandFailure e) {
      code = Errors.failure(e);
    }
    return isZkCli && (code == ExitCode.USAGE || code == ExitCode.NO_CONNECTION)
        ? ExitCode.REFUSED
        : code;
  }

  private int run() throws CommandFailure, IOException {
    Commands commands = Commands.all(version, System::getenv);
    String servers = serversInWords(commands);
    int timeoutMs = Timeouts.positiveMs("-timeout", timeout);
    Format format = json ? Format.JSON : Format.ZKCLI;
    boolean interactive = lines.isEmpty() && words.isEmpty() && Tty.isInteractive();
    Target named =
        clientConfiguration == null
            ? connection.target()
            : connection.targetWithClientConfiguration(clientConfiguration);
    // A script must not continue after its ephemeral znodes were deleted.
    Target target =
        (servers == null ? named : named.at(servers))
            .with(options ->
                options
                    .withSessionTimeoutMs(timeoutMs)
                    .withFirstConnectWithinMs(wait ? timeoutMs : 0)
                    .withAcceptReadOnly(readOnly)
                    .withRenewSession(interactive));
    if (interactive) {
      return Interactive.run(commands, target, format, debug);
    }
    PrintStream out = StandardOutput.open(false);
    Console console = new PipeConsole(out, System.err, isZkCli ? out : System.err);
    try (Shell shell = new Shell(console, target, commands, format, debug)) {
      return runAll(shell);
    }
  }

  /**
   * Returns the first word if it is not a command, and so names the servers; else null. Options
   * between it and the command are parsed here. With {@code -server}, all words belong to the
   * command, as in zkCli.
   */
  private @Nullable String serversInWords(Commands commands) {
    String named = null;
    if (connection.typedServers() == null && !words.isEmpty() && !commands.has(words.get(0))) {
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
    return named;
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
    int result = ExitCode.DONE;
    if (!lines.isEmpty()) {
      for (String line : lines) {
        result = combine(result, shell.execute(line), line, shell);
      }
      return result;
    }
    // Each line is decoded by itself, so that the others still run.
    ScriptLines in = new ScriptLines(System.in);
    int invalid = 0;
    for (byte[] bytes = in.next(); bytes != null && !shell.isOver(); bytes = in.next()) {
      String text = new String(bytes, StandardCharsets.UTF_8);
      // In any line, because scripts may be concatenated files.
      String line = FileText.withoutMark(text);
      boolean isText = Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8));
      int code = isText ? shell.execute(line) : shell.refuseUndecoded(line, "Line " + in.number());
      if (Shell.isCommand(line)) {
        invalid = code == Shell.UNKNOWN_COMMAND || code == ExitCode.USAGE ? invalid + 1 : 0;
      }
      if (invalid == MOST_INVALID_LINES) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "Stopped at line %s: %s lines in a row are not valid commands. Is this the right file?"
                .formatted(in.number(), invalid));
      }
      result = combine(result, code, line, shell);
    }
    return result;
  }

  /** Returns a script's exit code after a further line. In zkCli, quit keeps the last one. */
  private int combine(int before, int code, String line, Shell shell) {
    boolean counts = isZkCli && Shell.isCommand(line) && !shell.isOver();
    return counts || code != ExitCode.DONE ? code : before;
  }
}
