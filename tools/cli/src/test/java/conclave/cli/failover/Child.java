package conclave.cli.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A process that a test starts, kills, stops and restarts. */
final class Child implements AutoCloseable {
  private final String name;
  private final Path log;
  private final Map<String, String> environment;
  private final List<String> command;
  private Process process;

  Child(String name, Path directory, Map<String, String> environment, List<String> command) {
    this.name = name;
    this.environment = environment;
    this.command = command;
    log = directory.resolve(name + ".log");
  }

  /** Runs the conclave command with this JVM and class path. */
  static Child conclave(String name, Path directory, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "conclave.cli.Main"));
    command.addAll(List.of(arguments));
    return new Child(name, directory, Map.of(), command);
  }

  /** Runs the process in its own process group, as a supervisor does. */
  Child withGroup() {
    List<String> grouped = new ArrayList<>(List.of("setsid"));
    grouped.addAll(command);
    return new Child(name, log.getParent(), environment, grouped);
  }

  Child start() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    process = builder.start();
    return this;
  }

  boolean isAlive() {
    return process.isAlive();
  }

  long pid() {
    return process.pid();
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /**
   * Kills the process group, including child processes such as hooks. Requires {@link #withGroup}.
   */
  void killGroup() throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-KILL", "--", "-" + pid()).start().waitFor();
    process.waitFor();
  }

  void stop() throws IOException, InterruptedException {
    signal("STOP");
  }

  void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String signal) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + signal, Long.toString(pid())).start().waitFor();
  }

  /** Sends SIGTERM and waits until the process has ended. */
  int end() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      throw new AssertionError(name + " does not end");
    }
    return process.exitValue();
  }

  String log() throws IOException {
    return Files.exists(log) ? Files.readString(log) : "";
  }

  /**
   * Returns the state of the process and the last lines of its log, for the message of a failed
   * test.
   */
  String tail(int count) throws IOException {
    List<String> lines = log().lines().toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - count), lines.size());
    String runs = process == null ? "was not started" : isAlive() ? "runs" : "has ended";
    return "--- %s, which %s, the last %d of %d lines of its log\n%s\n"
        .formatted(name, runs, last.size(), lines.size(), String.join("\n", last));
  }

  @Override
  public void close() throws InterruptedException {
    if (process != null) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      kill();
    }
  }
}
