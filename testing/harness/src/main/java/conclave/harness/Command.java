package conclave.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A program with its arguments, directory and environment. It is immutable. By default, it has this
 * JVM's directory and environment.
 *
 * <p>Any object can be a word of a command. A collection or an array stands for its elements.
 */
public final class Command {
  private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(10);

  private final List<String> words;
  private final @Nullable Path directory;
  private final Map<String, String> variables;
  private final String input;
  private final Duration limit;

  /** The exit code and the output of a process that has ended. */
  public record Result(int exitCode, String out, String err) {
    /** Returns the standard output. Fails the test unless the exit code is 0. */
    public String orFail() {
      return expect(0);
    }

    /** Returns the standard output. Fails the test unless the process has this exit code. */
    public String expect(int expected) {
      if (exitCode != expected) {
        throw new AssertionError(
            "exit code " + exitCode + " instead of " + expected + ":\n" + out + err);
      }
      return out;
    }
  }

  private Command(
      List<String> words,
      @Nullable Path directory,
      Map<String, String> variables,
      String input,
      Duration limit) {
    this.words = words;
    this.directory = directory;
    this.variables = variables;
    this.input = input;
    this.limit = limit;
  }

  public static Command of(Object... words) {
    return new Command(flatten(words).toList(), null, System.getenv(), "", DEFAULT_LIMIT);
  }

  private static Stream<String> flatten(Object word) {
    if (word instanceof Object[] array) {
      return Stream.of(array).flatMap(Command::flatten);
    }
    return word instanceof Collection<?> several
        ? several.stream().flatMap(Command::flatten)
        : Stream.of(word.toString());
  }

  public List<String> words() {
    return words;
  }

  /** Appends words. */
  public Command with(Object... more) {
    return withWords(flatten(List.of(words, more)).toList());
  }

  /** Replaces the first word. */
  public Command withProgram(Object program) {
    return withWords(flatten(List.of(program, words.subList(1, words.size()))).toList());
  }

  private Command withWords(List<String> others) {
    return new Command(others, directory, variables, input, limit);
  }

  /** Sets the working directory. */
  public Command in(Path workingDirectory) {
    return new Command(words, workingDirectory, variables, input, limit);
  }

  /** Sets a variable of the environment. */
  public Command variable(String name, Object value) {
    return variables(Map.of(name, value.toString()));
  }

  /** Sets variables of the environment. */
  public Command variables(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(variables);
    all.putAll(more);
    return new Command(words, directory, all, input, limit);
  }

  /** Removes the variables whose whole name matches. */
  public Command withoutVariables(String regex) {
    Map<String, String> kept = new HashMap<>(variables);
    kept.keySet().removeIf(name -> name.matches(regex));
    return new Command(words, directory, kept, input, limit);
  }

  /** Sets the standard input for {@link #run} and {@link #runMerged}. The default is empty. */
  public Command input(String text) {
    return new Command(words, directory, variables, text, limit);
  }

  /** Sets how long {@link #run} and {@link #runMerged} wait. The default is ten minutes. */
  public Command limit(Duration longest) {
    return new Command(words, directory, variables, input, longest);
  }

  /**
   * Runs the command to its end.
   *
   * @throws UncheckedIOException if the program can't be started
   * @throws IllegalStateException with the output, if the process was killed at the limit
   */
  public Result run() {
    return run(builder());
  }

  /** Like {@link #run}, with both outputs in {@link Result#out}, in the order of writing. */
  public Result runMerged() {
    return run(builder().redirectErrorStream(true));
  }

  /** Runs the command, and returns whether the program exists and exits with 0. */
  public boolean succeeds() {
    try {
      return run().exitCode() == 0;
    } catch (UncheckedIOException notInstalled) {
      return false;
    }
  }

  /** Unlike pipes, files never fill up, and a background process can't keep a reader waiting. */
  private Result run(ProcessBuilder builder) {
    try {
      Path files = Files.createTempDirectory("conclave-command");
      try {
        return run(builder, files.resolve("out"), files.resolve("err"), files.resolve("in"));
      } finally {
        Directories.delete(files);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Result run(ProcessBuilder builder, Path out, Path err, Path in) throws IOException {
    if (!input.isEmpty()) {
      builder.redirectInput(Files.writeString(in, input).toFile());
    }
    Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      process.getOutputStream().close();
      if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        FailureEvidence.noteTimeout();
        throw new IllegalStateException(
            "does not end within %s s: %s\n%s%s"
                .formatted(limit.toSeconds(), this, read(out), read(err)));
      }
      return new Result(process.exitValue(), read(out), read(err));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted: " + this, e);
    } finally {
      ChildProcess.killWithChildren(process);
    }
  }

  /** Returns a process's output; empty if there is no file. */
  static String read(Path file) throws IOException {
    // Files.readString() would fail at a character that is only partly written.
    return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
  }

  /** Starts a process that appends both outputs to a file. Its input stays open. */
  public ChildProcess start(Path logFile) throws IOException {
    ChildProcess process = new ChildProcess(logFile);
    process.start(this);
    return process;
  }

  /**
   * Starts a process with three pipes, for a test about pipes or a process that must outlive this
   * JVM. The caller reads the pipes and ends the process.
   */
  public Process startWithPipes() throws IOException {
    return builder().start();
  }

  ProcessBuilder builder() {
    ProcessBuilder builder = new ProcessBuilder(words);
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(variables.keySet());
    // An inherited value keeps its bytes, even if this JVM's encoding can't represent them.
    variables.forEach((name, value) -> {
      if (!value.equals(environment.get(name))) {
        environment.put(name, value);
      }
    });
    return directory == null ? builder : builder.directory(directory.toFile());
  }

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}
