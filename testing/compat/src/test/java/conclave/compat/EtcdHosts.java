package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.ChildProcesses;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Installed;
import conclave.harness.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs etcd 3.5 or {@code conclave etcd} by the same commands. In these, {@code {NAME}} stands for
 * a free port, and {@code DIR} for the test's directory.
 */
final class EtcdHosts implements AutoCloseable {
  private static final Pattern PORT = Pattern.compile("\\{([\\w.:]+)}");

  enum Program {
    ETCD,
    CONCLAVE
  }

  private final Path dir;
  private final Map<String, Integer> ports = new HashMap<>();
  private final ChildProcesses started;

  EtcdHosts(Path dir) {
    this.dir = dir;
    this.started = new ChildProcesses(dir);
  }

  /** Returns the path of a program that {@code .ci/install-etcd} installs. */
  static String tool(String name) {
    String installed = Installed.program("etcd", name);
    assertThat(Path.of(installed)).as("run .ci/install-etcd").isAbsolute();
    return installed;
  }

  String expand(String text) {
    Matcher port = PORT.matcher(text.replace("DIR", dir.toString()));
    return port.replaceAll(
        name -> "" + ports.computeIfAbsent(name.group(1), unused -> FreePorts.next()));
  }

  /** Words such as {@code A=b} are variables. */
  private Command command(List<String> program, String words) {
    Command command =
        Command.of(program).in(dir).withoutVariables("(?i)ETCD.*|NOTIFY_SOCKET|.*_proxy");
    for (String word : words.strip().split("\\s+")) {
      String[] parts = word.split("=", 2);
      if (word.matches("[A-Z_0-9]+=.*")) {
        command = command.variable(parts[0], expand(parts[1]));
      } else if (!word.isEmpty()) {
        command = command.with(expand(word));
      }
    }
    return command;
  }

  private static List<String> conclave() {
    return Jvm.conclaveFrom(Target.CONCLAVE.classPath(), "-Xmx512m");
  }

  ChildProcess start(Program program, String words) throws IOException {
    return start(
        program == Program.ETCD
            ? command(List.of(tool("etcd")), words)
            : command(conclave(), "etcd " + words));
  }

  ChildProcess start(Command command) throws IOException {
    return started.start(command);
  }

  private Command.Result attempt(String program, String words) {
    List<String> command =
        program.equals("conclave")
            ? conclave()
            : List.of(program.matches("etcd...") ? tool(program) : program);
    return command(command, words).limit(Duration.ofMinutes(2)).runMerged();
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(String program, String words) {
    return attempt(program, words).orFail();
  }

  /** Runs a command, and returns its output with any exit code. */
  String output(String program, String words) {
    return attempt(program, words).out();
  }

  /** Runs a command that must fail, and returns its output. */
  String fail(String program, String words) {
    Command.Result result = attempt(program, words);
    assertThat(result.exitCode()).as("%s%n%s", words, result.out()).isNotZero();
    return result.out();
  }

  /** Repeats a command until it succeeds, and returns its output. */
  String await(String program, String words) throws Exception {
    StringBuilder output = new StringBuilder();
    try {
      Await.until(
          words,
          90_000,
          () -> {
            Command.Result result = attempt(program, words);
            output.replace(0, output.length(), result.out());
            return result.exitCode() == 0;
          });
    } catch (Exception | AssertionError e) {
      output.append(started.tails(25));
      throw new AssertionError(words + "\n" + output, e);
    }
    return output.toString();
  }

  @Override
  public void close() {
    started.close();
  }
}
