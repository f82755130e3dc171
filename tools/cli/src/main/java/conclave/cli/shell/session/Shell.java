package conclave.cli.shell.session;

import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.EventText;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Progress;
import conclave.cli.common.StatText;
import conclave.cli.common.VisibleText;
import conclave.cli.shell.terminal.Console;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Outcome;
import conclave.client.Registration;
import conclave.client.SessionEvent;
import conclave.client.SessionState;
import conclave.client.WatchEvent;
import conclave.protocol.Stat;
import conclave.report.json.Json;
import conclave.server.config.Guess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs command lines, and holds the state between them: the session, the watches and the history.
 *
 * <p>Commands run one at a time on the thread that calls {@link #execute}; interrupting that thread
 * stops the command. Watch events arrive on the client's thread.
 */
public final class Shell implements AutoCloseable {
  /** Exit code for an unknown command, as in zkCli and POSIX shells. */
  public static final int UNKNOWN_COMMAND = 127;

  /** Exit code after Ctrl-C, as in POSIX shells. */
  public static final int INTERRUPTED = 130;

  private static final int GOODBYE_MS = 3_000;

  private final Console console;
  private final CommandSet commands;
  private final Format format;
  private final boolean debug;
  private final Watches watches;
  private final List<String> history = new ArrayList<>();

  /** The events that {@link #runOnly} waits for. */
  private final List<CompletableFuture<WatchEvent>> awaited = new CopyOnWriteArrayList<>();

  /** The running command, or the last one. */
  private @Nullable CommandSpec current;

  private @Nullable ConclaveClient client;
  private @Nullable Registration sessionNews;
  private volatile Target target;
  private Progress bar = Progress.none();
  private boolean over;
  private int exitCode;

  public Shell(Console console, Target target, CommandSet commands, Format format, boolean debug) {
    this.console = console;
    this.commands = commands;
    this.target = target;
    this.format = format;
    this.debug = debug;
    this.watches = new Watches(console, json());
  }

  /**
   * Runs one line. Blank lines and comments are ignored.
   *
   * @return its exit code
   */
  public int execute(String line) {
    if (!isCommand(line)) {
      return ExitCode.DONE;
    }
    // Unlike strip(), this keeps spaces outside ASCII, which are data.
    String text = line.trim();
    history.add(text);
    return run(text);
  }

  /** Whether a line is neither blank nor a comment. */
  public static boolean isCommand(String line) {
    return !line.trim().isBlank() && !line.strip().startsWith("#");
  }

  /** Fails for a line whose bytes aren't UTF-8, unless it is a comment. */
  public int refuseUndecoded(String line, String place) {
    if (!isCommand(line)) {
      return ExitCode.DONE;
    }
    fail(
        new CommandFailure(
            ExitCode.USAGE,
            place + " is not UTF-8. Convert the script, or set the terminal's encoding to UTF-8."));
    console.flush();
    return exitCode;
  }

  /** Runs a line without adding it to the history. */
  public int run(String line) {
    console.begin();
    try {
      exitCode = ExitCode.DONE;
      runWords(LineSplitter.of(line));
    } catch (CommandFailure e) {
      fail(e);
    } catch (Console.Stopped e) {
      if (e.isInterrupted()) {
        console.tell("Interrupted.");
        exitCode = INTERRUPTED;
      }
    } finally {
      console.flush();
    }
    return exitCode;
  }

  /** Runs a command that was already split into words. */
  public int execute(List<String> words) {
    console.begin();
    try {
      exitCode = ExitCode.DONE;
      runWords(words);
    } catch (CommandFailure e) {
      fail(e);
    } catch (Console.Stopped e) {
      exitCode = e.isInterrupted() ? INTERRUPTED : ExitCode.DONE;
    } finally {
      console.flush();
    }
    return exitCode;
  }

  private void runWords(List<String> words) throws CommandFailure, Console.Stopped {
    CommandLine command = commands.find(words.get(0));
    if (command == null) {
      throw unknown(words.get(0));
    }
    current = command.getCommandSpec();
    String[] arguments =
        OldForms.rewrite(current.name(), words.subList(1, words.size()), console::tell)
            .toArray(String[]::new);
    if (arguments.length == 1 && arguments[0].equals("--help")) {
      CommandHelp.explain(current, this);
      return;
    }
    try {
      command.parseArgs(arguments);
    } catch (CommandLine.ParameterException e) {
      throw wrong(Mistake.of(e));
    }
    run((ShellCommand) command.getCommand());
  }

  /**
   * Runs a single command, such as {@code conclave get}, and waits for the next change if it has
   * set a watch.
   *
   * @return its exit code
   */
  public int runOnly(ShellCommand command, @Nullable CommandSpec spec)
      throws CommandFailure, Console.Stopped {
    current = spec;
    run(command);
    if (!awaited.isEmpty()) {
      console.flush();
      WatchEvent event =
          (WatchEvent) await(CompletableFuture.anyOf(awaited.toArray(CompletableFuture<?>[]::new)));
      if (json()) {
        printJson(EventText.json(event));
      } else {
        print(EventText.type(event.type()) + " " + event.path());
      }
    }
    return exitCode;
  }

  private void run(ShellCommand command) throws CommandFailure, Console.Stopped {
    bar = progress();
    try {
      command.run(this);
    } catch (IllegalArgumentException e) {
      // The client refuses invalid paths.
      String problem = sentence(String.valueOf(e.getMessage()));
      boolean mayBeKey = isPlain() && problem.endsWith("must start with /.");
      throw new CommandFailure(
          ExitCode.USAGE,
          problem + (mayBeKey ? " For a key of etcd, use \"conclave key\"." : ""),
          e);
    } finally {
      bar.clear();
    }
  }

  private CommandFailure unknown(String name) {
    String near = Guess.nearest(name, commands.names());
    return new CommandFailure(
        UNKNOWN_COMMAND,
        "Command not found: "
            + name
            + (near == null ? "; \"help\" lists all commands." : "; did you mean " + near + "?"));
  }

  private void fail(CommandFailure failure) {
    exitCode = failure.exitCode();
    console.tellStyled(console.style().error(failure.text()));
    if (debug) {
      System.err.print(VisibleText.of(failure));
    }
  }

  static String sentence(String message) {
    return message.endsWith(".") ? message : message + ".";
  }

  // --- methods for commands

  /** Creates a failure for wrong arguments, with the usage of the command. */
  public CommandFailure wrong(String what) {
    CommandSpec command = current;
    String text =
        command == null
            ? sentence(what)
            : isPlain()
                ? Character.toUpperCase(what.charAt(0))
                    + sentence(what).substring(1)
                    + " See \""
                    + command.qualifiedName()
                    + " --help\"."
                : command.name() + ": " + what + ". Usage: " + CommandHelp.usage(command);
    return new CommandFailure(ExitCode.USAGE, text);
  }

  public Console console() {
    return console;
  }

  public CommandSet commands() {
    return commands;
  }

  public Watches watches() {
    return watches;
  }

  /** Whether results are printed as JSON. */
  public boolean json() {
    return format == Format.JSON || format == Format.PLAIN_JSON;
  }

  /** Whether results are printed as one value per line, instead of in zkCli's format. */
  public boolean isPlain() {
    return format == Format.PLAIN || format == Format.PLAIN_JSON;
  }

  /** Prints a watch event when it arrives; {@link #runOnly} waits for it. */
  public void watch(String path, Watches.Kind kind, CompletableFuture<WatchEvent> event) {
    if (isPlain()) {
      awaited.add(event);
    } else {
      watches.add(path, kind, event);
    }
  }

  /** Blocks until the session expires, and then throws a failure. Ctrl-C closes the session. */
  public void awaitEndOfSession() throws CommandFailure, Console.Stopped {
    console.flush();
    ConclaveClient open = client();
    Runtime.getRuntime().addShutdownHook(new Thread(open::close, "close-session"));
    CountDownLatch expired = new CountDownLatch(1);
    try (Registration waiting =
        open.onSession(event -> {
          if (event.state() == SessionState.LOST) {
            expired.countDown();
          }
        })) {
      expired.await();
    } catch (InterruptedException e) {
      throw Console.Stopped.byInterrupt();
    }
    throw new CommandFailure(
        ExitCode.NO_CONNECTION, "The session has expired, and its ephemeral znode was deleted.");
  }

  /** Returns a progress bar for long operations, which is shown only on a terminal. */
  private Progress progress() {
    return console.isInteractive() || isPlain() ? Progress.onTerminal() : Progress.none();
  }

  /** Updates the command's progress bar, which the next output removes. */
  public void showProgress(long done, long all, String unit) {
    console.flush();
    bar.showCount(done, all, unit);
  }

  /** Prints a line that may not fit into memory. */
  public void printLong(Console.Pieces line) throws CommandFailure, Console.Stopped {
    bar.clear();
    console.printLong(line);
  }

  public void print(String line) throws Console.Stopped {
    bar.clear();
    console.print(line);
  }

  /** Prints a line that was formatted by the console's style. */
  public void printStyled(String line) throws Console.Stopped {
    bar.clear();
    console.printStyled(line);
  }

  /** Prints a znode's metadata. */
  public void printStat(Stat stat) throws Console.Stopped {
    for (String line : StatText.lines(stat)) {
      print(line);
    }
  }

  /** Prints a result as JSON on one line. */
  public void printJson(@Nullable Object value) throws Console.Stopped {
    print(Json.line(value));
  }

  public void tell(String line) {
    bar.clear();
    console.tell(line);
  }

  /** The history, oldest first. */
  public List<String> history() {
    return Collections.unmodifiableList(history);
  }

  /** Replaces the last history entry, because {@code redo} runs another command than was typed. */
  public void replaceLastInHistory(String line) {
    history.set(history.size() - 1, line);
  }

  /** Ends the shell after the current command. */
  public void quit() {
    over = true;
  }

  public boolean isOver() {
    return over;
  }

  /**
   * Sets the exit code of the current command without printing an error, such as for {@code diff}.
   */
  public void exitCode(int code) {
    exitCode = code;
  }

  /** Returns the connection string of the current or next session. */
  public String servers() {
    return target.servers();
  }

  /** Returns the servers and options of the current or next session. */
  public Target target() {
    return target;
  }

  /**
   * Returns the session. For {@link #runOnly}, the first call opens it, so that wrong arguments are
   * reported without a connection.
   */
  public ConclaveClient client() throws CommandFailure, Console.Stopped {
    if (client == null && isPlain()) {
      connect(servers());
    }
    ConclaveClient current = client;
    if (current == null) {
      throw new CommandFailure(
          ExitCode.NO_CONNECTION, "Not connected; \"connect " + servers() + "\" starts a session.");
    }
    return current;
  }

  /** Returns the session, or null if there is none. */
  public @Nullable ConclaveClient clientOrNull() {
    return client;
  }

  /** Closes the current session, if any, and opens a new one. */
  public void connect(String to) throws CommandFailure, Console.Stopped {
    disconnect();
    target = target.at(to);
    ConclaveClient opened = SessionOpener.connect(target);
    client = opened;
    sessionNews = opened.onSession(this::sessionChanged);
  }

  public void disconnect() {
    ConclaveClient current = client;
    client = null;
    if (current != null) {
      if (sessionNews != null) {
        sessionNews.close();
      }
      watches.clear();
      close(current);
    }
  }

  /** Closes a session, but waits only a short time for the server. */
  private void close(ConclaveClient leaving) {
    try {
      leaving.closeAsync().get(GOODBYE_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      console.tell(
          "The server did not confirm that the session was closed; it will expire after its timeout.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void sessionChanged(SessionEvent event) {
    if (event.state() == SessionState.LOST) {
      watches.clear();
    }
    // In a script, the next command fails and reports the lost session.
    if (!console.isInteractive()) {
      return;
    }
    String news =
        switch (event.state()) {
          case CONNECTED -> "Connected, session 0x" + Long.toHexString(event.sessionId()) + ".";
          case CONNECTED_READ_ONLY -> "Connected to a server that has lost its quorum: read-only.";
          case SUSPENDED -> "Connection lost; reconnecting.";
          case LOST -> "The session has expired; its ephemeral znodes and watches were deleted.";
          case AUTH_FAILED ->
              "The server refused the credentials; \"connect\" starts a new session.";
          case CLOSED -> "The session is closed.";
        };
    console.tellStyled(console.style().news(news));
  }

  /** Waits for a result. */
  public <T> T await(CompletableFuture<T> future) throws CommandFailure, Console.Stopped {
    try {
      return future.get();
    } catch (InterruptedException e) {
      throw Console.Stopped.byInterrupt();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConclaveException cause) {
        throw Refusals.failure(this, cause);
      }
      throw new IllegalStateException("a request failed with an internal error", e);
    }
  }

  /** Waits for a result. A refused request is a failure. */
  public <T> T result(CompletableFuture<Outcome<T>> future) throws CommandFailure, Console.Stopped {
    Outcome<T> outcome = await(future);
    try {
      return outcome.orThrow();
    } catch (ConclaveException e) {
      throw Refusals.failure(this, e);
    }
  }

  /** Sends a request in the current session and waits for the result. */
  public <T> T ask(Function<ConclaveClient, CompletableFuture<Outcome<T>>> request)
      throws CommandFailure, Console.Stopped {
    return result(request.apply(client()));
  }

  @Override
  public void close() {
    disconnect();
    console.flush();
  }
}
