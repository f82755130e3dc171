package conclave.cli.coordination;

import conclave.cli.common.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The process of the command, which inherits standard input and output. {@link #terminate} and
 * {@link #kill} also end its descendants; other signals go only to the command.
 */
final class Child {
  /** The exit code of shells for a command that can't be executed. */
  static final int NOT_EXECUTABLE = 126;

  static final int NOT_FOUND = 127;

  private final Process process;

  private Child(Process process) {
    this.process = process;
  }

  static Child start(List<String> command, Map<String, String> environment) throws CommandFailure {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().putAll(environment);
    try {
      return new Child(builder.start());
    } catch (IOException e) {
      String name = command.get(0);
      boolean isThere = name.indexOf(File.separatorChar) >= 0 && new File(name).exists();
      boolean forbidden = isThere || String.valueOf(e.getMessage()).contains("error=13");
      throw forbidden
          ? new CommandFailure(NOT_EXECUTABLE, name + " can't be executed.", e)
          : new CommandFailure(NOT_FOUND, name + ": command not found.", e);
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Waits for the command and returns its exit code; 128 + N if signal N killed it. */
  int await() throws InterruptedException {
    return process.waitFor();
  }

  boolean await(long ms) throws InterruptedException {
    return process.waitFor(ms, TimeUnit.MILLISECONDS);
  }

  /** Forwards a signal to the command. */
  void signal(String name) {
    if (!process.isAlive()) {
      // Another process may have its id.
      return;
    }
    if (name.equals("TERM")) {
      process.destroy();
      return;
    }
    try {
      // The shell's own kill, because small systems lack the program.
      new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    } catch (IOException e) {
      process.destroy();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sends SIGTERM to the command and its descendants. */
  void terminate() {
    descendants().forEach(ProcessHandle::destroy);
    process.destroy();
  }

  /** Sends SIGKILL to the command and its descendants. */
  void kill() {
    List<ProcessHandle> all = descendants().toList();
    process.destroyForcibly();
    all.forEach(ProcessHandle::destroyForcibly);
  }

  private Stream<ProcessHandle> descendants() {
    // The JDK finds them by the id alone, which another process may have after the end.
    return process.isAlive() ? process.descendants() : Stream.empty();
  }
}
