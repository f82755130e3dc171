package example.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process that an example has started. Its lines are printed after its name. */
public final class Child {
  private static final int PATIENCE_MINUTES = 3;

  private final String name;
  private final Path folder;
  private final Process process;
  private final Thread reader = new Thread(this::printOutput);

  /** The lines that {@link #await} hasn't seen. An empty element is the end of the output. */
  private final BlockingQueue<Optional<String>> lines = new LinkedBlockingQueue<>();

  Child(String name, Path folder, List<String> flags, Class<?> program, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath()));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(flags);
    command.add(program.getName());
    command.addAll(List.of(arguments));
    this.name = name;
    this.folder = folder;
    process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    reader.start();
  }

  /** Called inside such a process: blocks until the example calls {@link #stop}, or has ended. */
  public static void awaitStop() throws InterruptedException {
    Input.ENDED.await();
  }

  /** Like {@link #awaitStop()}, but returns false at a time limit. */
  public static boolean awaitStop(Duration limit) throws InterruptedException {
    return Input.ENDED.await(limit.toMillis(), MILLISECONDS);
  }

  /** Called inside such a process: stands for work, in which {@link #pauseInWork} can pause it. */
  public static void work() throws IOException, InterruptedException {
    long pid = ProcessHandle.current().pid();
    if (Files.deleteIfExists(Path.of(pauseRequest(pid)))) {
      System.out.println("pauses in the middle of its work");
      signal("STOP", pid);
    }
  }

  /** Makes the process send STOP to itself in its next call of {@link #work}. */
  public void pauseInWork() throws IOException {
    Files.createFile(folder.resolve(pauseRequest(process.pid())));
  }

  private static String pauseRequest(long pid) {
    return "pause-" + pid;
  }

  /** Waits for the process's next line that contains a text. */
  public Child await(String text) throws InterruptedException {
    while (true) {
      Optional<String> line = lines.poll(PATIENCE_MINUTES, MINUTES);
      if (line == null || line.isEmpty()) {
        throw new IllegalStateException(name + " didn't print \"" + text + "\"");
      }
      if (line.get().contains(text)) {
        return this;
      }
    }
  }

  /** Lets {@link #awaitStop} return in the process, and waits until it has ended without error. */
  public void stop() throws IOException, InterruptedException {
    process.getOutputStream().close();
    if (!process.waitFor(PATIENCE_MINUTES, MINUTES) || process.exitValue() != 0) {
      throw new IllegalStateException(name + " didn't end normally");
    }
    reader.join();
  }

  /** Sends SIGKILL. The process closes nothing, so its session stays until the timeout. */
  public void kill() {
    System.out.println("*** kill -9 " + name);
    destroy();
  }

  /** Sends STOP, which pauses all threads as a long garbage collection does, or CONT. */
  public void signal(String signal) throws IOException, InterruptedException {
    System.out.println("*** kill -" + signal + " " + name);
    signal(signal, process.pid());
  }

  private static void signal(String signal, long pid) throws IOException, InterruptedException {
    String kill = "kill -" + signal + " " + pid;
    if (new ProcessBuilder("sh", "-c", kill).inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException(kill + " failed");
    }
  }

  void destroy() {
    // Process.destroyForcibly would also close the output under the reader.
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }

  private void printOutput() {
    try (Stream<String> output = process.inputReader(UTF_8).lines()) {
      output.forEach(line -> {
        System.out.println(name + ": " + line);
        lines.add(Optional.of(line));
      });
    } finally {
      lines.add(Optional.empty());
    }
  }

  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> new File(entry).getAbsolutePath())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Reads the standard input to its end, from the first use of this class. */
  private static final class Input {
    static final CountDownLatch ENDED = new CountDownLatch(1);

    static {
      Thread thread = new Thread(Input::drain);
      thread.setDaemon(true);
      thread.start();
    }

    private static void drain() {
      try {
        System.in.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        ENDED.countDown();
      }
    }
  }
}
