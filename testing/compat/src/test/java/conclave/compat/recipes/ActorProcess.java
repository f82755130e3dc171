package conclave.compat.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.compat.ClassArchive;
import conclave.compat.ServerProcess;
import conclave.compat.ServerSpec;
import conclave.compat.Target;
import conclave.harness.Jvm;
import conclave.harness.Signals;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A separate process that takes part in a recipe. It runs a {@code main} method from the tests'
 * class path, which prints events as lines, reads commands as lines, and returns after {@code end}.
 */
public final class ActorProcess implements AutoCloseable {
  private static final int WAIT_SECONDS = 120;
  private static final int REHEARSAL_SESSION_MS = 20_000;
  private static final String CLASS_PATH = classPath();

  /** JVM flags for minimal memory, so that 50 processes fit on a small machine. */
  private static final List<String> SMALLEST = List.of("-Xmx24m", "-Xss256k");

  private final Process process;
  private final PrintWriter toIt;
  private final Thread reader;
  private boolean paused;

  /** Accessed only under its own lock, like {@link #all}. */
  private final List<String> unread = new ArrayList<>();

  private final List<String> all = new ArrayList<>();

  private ActorProcess(Process process) {
    this.process = process;
    this.toIt = new PrintWriter(process.outputWriter(UTF_8), true);
    this.reader = new Thread(this::read, "actor-output");
    reader.setDaemon(true);
    reader.start();
  }

  /** Starts a small, idle JVM. */
  static ActorProcess start() {
    return start(List.of("-Xmx96m"));
  }

  /** Starts an idle JVM with minimal memory. */
  static ActorProcess startSmallest() {
    return start(SMALLEST);
  }

  private static ActorProcess start(List<String> limits) {
    List<String> java = Jvm.shortLived();
    java.addAll(limits);
    java.add("-Xshare:auto");
    java.addAll(ClassArchive.flags("actors", CLASS_PATH, ActorProcess::rehearse));
    java.addAll(List.of("-cp", CLASS_PATH));
    try {
      return host(java);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ActorProcess host(List<String> java) throws IOException {
    List<String> command = new ArrayList<>(java);
    command.add(ActorHost.class.getName());
    return new ActorProcess(new ProcessBuilder(command).redirectErrorStream(true).start());
  }

  private static void rehearse(List<String> java, Path home)
      throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.start(Target.CONCLAVE, ServerSpec.standard())) {
      ActorProcess actor = host(java);
      actor.run(RehearsingActor.class, REHEARSAL_SESSION_MS, server.connectString());
      actor.await(ActorHost.IDLE);
      // The actor ends at the end of its input.
      actor.toIt.close();
      actor.awaitEnd();
    }
  }

  /** This JVM's class path, with the tests' classes as a jar if there is one. */
  private static String classPath() {
    String jar = System.getProperty("conclave.compat.testJar", "");
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> entry.endsWith("test-classes") && new File(jar).isFile() ? jar : entry)
        .filter(entry -> new File(entry).exists())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /**
   * Runs the {@code main} method of a class with this session timeout; the process must be idle.
   */
  void run(Class<?> main, int sessionMs, String... arguments) {
    synchronized (unread) {
      all.clear();
      unread.clear();
    }
    tell(main.getName() + " " + sessionMs + " " + String.join(" ", arguments));
  }

  /** Ends the current actor; returns whether it ended in time. */
  boolean endsWithin(int limitMs) throws InterruptedException {
    if (!process.isAlive() || paused) {
      return false;
    }
    tell("end");
    return await(ActorHost.IDLE, limitMs) != null;
  }

  private void read() {
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        synchronized (unread) {
          all.add(line);
          unread.add(line);
          unread.notifyAll();
        }
      }
    } catch (IOException e) {
      // The process has ended.
    }
  }

  /**
   * Waits for a line that begins with this word, and returns the rest. Each line is returned only
   * once.
   */
  public String await(String word) throws InterruptedException {
    String rest = await(word, WAIT_SECONDS * 1_000);
    if (rest == null) {
      throw new AssertionError("no \"" + word + "\" from " + this);
    }
    return rest;
  }

  private @Nullable String await(String word, int limitMs) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
    synchronized (unread) {
      while (true) {
        for (String line : unread) {
          if (line.equals(word) || line.startsWith(word + " ")) {
            unread.remove(line);
            return line.substring(word.length()).trim();
          }
        }
        long leftMs = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        if (leftMs <= 0) {
          return null;
        }
        unread.wait(leftMs);
      }
    }
  }

  /** All lines that it has printed so far. */
  public List<String> lines() {
    synchronized (unread) {
      return List.copyOf(all);
    }
  }

  /** Writes a line to its standard input. */
  public void tell(String line) {
    toIt.println(line);
  }

  /** SIGKILL. When this returns, {@link #lines} is complete. */
  public void kill() throws InterruptedException {
    // Process.destroyForcibly() would close the output and discard unread lines.
    process.toHandle().destroyForcibly();
    if (!process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("does not end: " + this);
    }
    reader.join(WAIT_SECONDS * 1_000L);
  }

  /** SIGSTOP: connections stay open, but the process doesn't respond. */
  public void pause() throws InterruptedException {
    Signals.send("STOP", process.pid());
    paused = true;
  }

  /** SIGCONT. */
  public void resume() throws InterruptedException {
    Signals.send("CONT", process.pid());
    paused = false;
  }

  /** Waits until the process ends by itself; returns the exit code. */
  public int awaitEnd() throws InterruptedException {
    if (!process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("does not end: " + this);
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  @Override
  public String toString() {
    return "process " + process.pid() + ", output: " + lines();
  }
}
