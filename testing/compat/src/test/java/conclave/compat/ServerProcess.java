package conclave.compat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.harness.FreePorts;
import conclave.protocol.SessionPassword;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A server process in a temporary directory and on a free port. It can be killed and restarted on
 * the same directories, even as another implementation.
 */
public final class ServerProcess implements AutoCloseable {
  private static final Duration END_SESSION_LIMIT = Duration.ofSeconds(60);
  private static final int WORD_LIMIT_MS = 60_000;
  private static final int READY_LIMIT_MS = 1_000;
  private static final int TAKEN_UP_MS = 20_000;
  private static final Duration START_LIMIT = Duration.ofSeconds(120);

  private final Path home;
  private final int port;
  private ServerSpec spec;
  private Target target;
  private @Nullable Process process;
  private boolean paused;

  private ServerProcess(Target target, ServerSpec spec, Path home, int port) {
    this.target = target;
    this.spec = spec;
    this.home = home;
    this.port = port;
  }

  /** Creates a server with its own directories without starting it. */
  static ServerProcess prepare(Target target, ServerSpec spec, int port) throws IOException {
    return new ServerProcess(target, spec, Files.createTempDirectory("conclave-compat-"), port);
  }

  /** Starts a new server and waits until it serves clients. */
  public static ServerProcess start(Target target, ServerSpec spec) {
    try {
      ServerProcess server = prepare(target, spec, FreePorts.next());
      server.launch();
      server.awaitServing();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Restarts on the same directories and port. */
  public void restart() {
    restartAs(target, spec);
  }

  /** Starts another implementation on this server's directories. */
  void restartAs(Target newTarget, ServerSpec newSpec) {
    launchAs(newTarget, newSpec);
    awaitServing();
  }

  /** Starts without waiting until it serves clients, which may require a quorum. */
  void launch() {
    launchAs(target, spec);
  }

  /** Like {@link #launch}, as another implementation or with another configuration. */
  void launchAs(Target newTarget, ServerSpec newSpec) {
    if (alive()) {
      throw new IllegalStateException("still alive: " + this);
    }
    target = newTarget;
    spec = newSpec;
    paused = false;
    try {
      process = startProcess();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** SIGKILL: loses everything that wasn't written to the operating system. */
  public void kill() {
    process().destroyForcibly();
    awaitExit();
  }

  /** Sends SIGKILL without waiting, so that several servers die at the same time. */
  void killNow() {
    process().destroyForcibly();
  }

  /** Sends SIGTERM and returns the exit code. */
  public int stop() {
    process().destroy();
    return awaitEnd();
  }

  /** Waits until the process ends by itself, and returns the exit code. */
  int awaitEnd() {
    awaitExit();
    return process().exitValue();
  }

  /** SIGSTOP: connections stay open, but the server doesn't answer. */
  public void pause() {
    signal("STOP");
    paused = true;
  }

  /** SIGCONT. */
  public void resume() {
    signal("CONT");
    paused = false;
  }

  /** Starts with the {@code zoo.cfg} that the last process has left. */
  void relaunch() {
    relaunchAs(target);
  }

  /** Like {@link #relaunch}, as another implementation. */
  void relaunchAs(Target newTarget) {
    if (alive()) {
      throw new IllegalStateException("still alive: " + this);
    }
    target = newTarget;
    paused = false;
    try {
      process = startProcess(home.resolve("zoo.cfg"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void signal(String name) {
    try {
      Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start();
      if (kill.waitFor() != 0) {
        throw new IllegalStateException("no signal " + name + " for " + this);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Sends SIGTERM without waiting. */
  void signal() {
    process.destroy();
  }

  public boolean alive() {
    return process != null && process.isAlive();
  }

  /** Whether the process is alive and not paused. */
  boolean running() {
    return alive() && !paused;
  }

  public long pid() {
    return process().pid();
  }

  private Process process() {
    if (process == null) {
      throw new IllegalStateException("never started: " + this);
    }
    return process;
  }

  ServerSpec spec() {
    return spec;
  }

  public int port() {
    return port;
  }

  public Target target() {
    return target;
  }

  InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  public String connectString() {
    return "127.0.0.1:" + port;
  }

  Path home() {
    return home;
  }

  /**
   * Closes any session, because its password depends only on its id. For the session's owner and
   * other clients, it looks like an expiry without the wait.
   *
   * <p>ZooKeeper's server sometimes closes the connection without an answer if the session's old
   * connection ends at the same time. So the request is repeated until the session is unknown.
   */
  public void endSession(long id) {
    Awaitility.await()
        .atMost(END_SESSION_LIMIT)
        .pollInterval(Duration.ofMillis(50))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> hasNoSession(id));
  }

  /** Whether the session is unknown; closes it if it isn't. */
  private boolean hasNoSession(long id) throws IOException {
    try (Wire wire = Wire.open(this)) {
      Session session = new Session(0, TAKEN_UP_MS, id, SessionPassword.of(id), new byte[0]);
      if (wire.shake(Handshake.resume(session)).id() == id) {
        wire.endSession();
      }
      return true;
    }
  }

  /** The process's output since its first start. */
  public String log() {
    try {
      return Files.exists(logFile()) ? Files.readString(logFile(), UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a four-letter word and reads the answer. */
  public String word(String word) throws IOException {
    return word(word.getBytes(US_ASCII));
  }

  String word(byte[] word) throws IOException {
    return word(word, WORD_LIMIT_MS);
  }

  /**
   * The server's own report: leader, follower, observer, standalone; empty while it doesn't serve
   * clients.
   */
  Optional<String> mode() {
    try {
      // The only word that is enabled by default. While a server loads its files, an answer can
      // take long, so the request is repeated.
      return word("srvr".getBytes(US_ASCII), READY_LIMIT_MS)
          .lines()
          .filter(line -> line.startsWith("Mode: "))
          .map(line -> line.substring("Mode: ".length()))
          .findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private String word(byte[] word, int limitMs) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address(), limitMs);
      socket.setSoTimeout(limitMs);
      socket.getOutputStream().write(word);
      socket.getOutputStream().flush();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /** Stops the process and deletes its directories. */
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly();
      awaitExit();
    }
    try (Stream<Path> files = Files.walk(home)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return target + " on port " + port + " in " + home;
  }

  private Process startProcess() throws IOException {
    Path config = home.resolve("zoo.cfg");
    Files.writeString(config, configText(), UTF_8);
    return startProcess(config);
  }

  private Process startProcess(Path config) throws IOException {
    List<String> command = new ArrayList<>();
    if (spec.fileLimitKiB() > 0) {
      String limited = "ulimit -f " + spec.fileLimitKiB() + "; exec \"$@\"";
      command.addAll(List.of("bash", "-c", limited, "bash"));
    }
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx384m");
    command.addAll(ShortLife.FLAGS);
    command.addAll(ClassArchive.flags(target));
    if (target.isApache()) {
      command.add("-Dlogback.configurationFile=" + resource("/apache-server-logback.xml"));
      // Versions before 3.8 would look for log4j, which isn't on the class path.
      command.add("-Dzookeeper.jmx.log4j.disable=true");
    }
    spec.properties().forEach((key, value) -> command.add("-D" + key + "=" + value));
    command.addAll(List.of("-cp", target.classPath()));
    command.addAll(target.command(config));
    return new ProcessBuilder(command)
        .directory(home.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
        .start();
  }

  private String configText() {
    StringBuilder text = new StringBuilder();
    text.append("clientPort=").append(port).append('\n');
    text.append("dataDir=").append(home.resolve("data")).append('\n');
    spec.config().forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    return text.toString();
  }

  private Path logFile() {
    return home.resolve("server.log");
  }

  void awaitServing() {
    try {
      Awaitility.await()
          .atMost(START_LIMIT)
          .pollInterval(Duration.ofMillis(100))
          .until(() -> !alive() || mode().isPresent());
    } catch (ConditionTimeoutException e) {
      process().destroyForcibly();
      throw new IllegalStateException("does not serve: " + this + "\n" + log(), e);
    }
    if (!alive()) {
      throw new IllegalStateException(
          "ended with " + process().exitValue() + ": " + this + "\n" + log());
    }
  }

  private void awaitExit() {
    try {
      if (!process().waitFor(60, TimeUnit.SECONDS)) {
        throw new IllegalStateException("does not end: " + this + "\n" + log());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static String resource(String name) {
    var url = ServerProcess.class.getResource(name);
    if (url == null) {
      throw new IllegalStateException("no resource " + name);
    }
    return url.toString();
  }
}
