package conclave.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A process that can be paused, killed and started again. The output of all its runs goes to one
 * file. It is killed when this JVM ends, even in the middle of a test.
 */
public class ChildProcess implements AutoCloseable {
  private static final int END_LIMIT_SECONDS = 60;

  private final Path logFile;
  private volatile @Nullable ProcessBuilder command;
  private volatile @Nullable Process process;
  private volatile boolean paused;

  /** Creates a process that isn't started yet. */
  public ChildProcess(Path logFile) {
    this.logFile = logFile;
  }

  /** Starts the process; an earlier run must have ended. */
  public void start(ProcessBuilder builder) throws IOException {
    requireEnded();
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()));
    Process started = builder.start();
    command = builder;
    paused = false;
    process = started;
    killWhenThisJvmEnds(started);
  }

  /** Starts the process with the command of its last run, which must have ended. */
  public void startAgain() throws IOException {
    ProcessBuilder last = command;
    if (last == null) {
      throw new IllegalStateException("never started: " + this);
    }
    start(last);
  }

  private static void killWhenThisJvmEnds(Process process) {
    Thread hook = new Thread(() -> killWithChildren(process), "kills process " + process.pid());
    Runtime.getRuntime().addShutdownHook(hook);
    // Fails without harm if this JVM is already ending.
    process.onExit().thenRun(() -> Runtime.getRuntime().removeShutdownHook(hook));
  }

  private static void killWithChildren(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  protected final void requireEnded() {
    if (alive()) {
      throw new IllegalStateException("still alive: " + this);
    }
  }

  protected final Process process() {
    Process current = process;
    if (current == null) {
      throw new IllegalStateException("never started: " + this);
    }
    return current;
  }

  /** Whether the process was started and hasn't ended. */
  public boolean alive() {
    Process current = process;
    return current != null && current.isAlive();
  }

  /** Whether the process is alive and not paused. */
  public boolean running() {
    return alive() && !paused;
  }

  public long pid() {
    return process().pid();
  }

  /** SIGSTOP: connections stay open, but the process doesn't answer. */
  public void pause() {
    Signals.send("STOP", pid());
    paused = true;
  }

  /** SIGCONT, unless the process was killed meanwhile. */
  public void resume() {
    if (alive()) {
      Signals.sendIfAlive("CONT", pid());
    }
    paused = false;
  }

  /** Sends SIGKILL and waits. The process loses what it hasn't passed to the operating system. */
  public void kill() {
    killNow();
    awaitEnd();
  }

  /** Sends SIGKILL without waiting, so that several processes die at the same time. */
  public void killNow() {
    process().destroyForcibly();
  }

  /** Like {@link #kill}, also for the processes that this one has started. */
  public void killWithChildren() {
    killWithChildren(process());
    awaitEnd();
  }

  /** Sends SIGTERM, waits, and returns the exit code. */
  public int stop() {
    terminate();
    return awaitEnd();
  }

  /** Sends SIGTERM without waiting. */
  public void terminate() {
    process().destroy();
  }

  /** Waits up to a minute until the process ends, and returns the exit code. */
  public int awaitEnd() {
    Process current = process();
    try {
      if (!current.waitFor(END_LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException(
            "does not end within " + END_LIMIT_SECONDS + " s: " + this + "\n" + log());
      }
      return current.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** The process's output since its first start. */
  public String log() {
    try {
      // Files.readString() would fail at a character that is only partly written.
      return Files.exists(logFile) ? new String(Files.readAllBytes(logFile), UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the stacks of a JVM's threads, or why they are unavailable. */
  public String threads() {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    try {
      Process dump =
          new ProcessBuilder(jcmd.toString(), Long.toString(pid()), "Thread.print")
              .redirectErrorStream(true)
              .start();
      return new String(dump.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return "no thread dump: " + e;
    }
  }

  /** The state of the process and the last lines of its output, for the message of a failure. */
  public String tail(int count) {
    List<String> lines = log().lines().toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - count), lines.size());
    return "--- %s, %s, the last %s of %s lines of its log\n%s\n"
        .formatted(this, state(), last.size(), lines.size(), String.join("\n", last));
  }

  private String state() {
    if (process == null) {
      return "not started";
    }
    return !alive() ? "ended" : paused ? "paused" : "running";
  }

  /** Kills the process and its children, if it is alive. */
  @Override
  public void close() {
    if (alive()) {
      killWithChildren();
    }
  }

  @Override
  public String toString() {
    return "the process of " + logFile;
  }
}
