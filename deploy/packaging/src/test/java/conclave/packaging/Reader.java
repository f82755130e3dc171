package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.packaging.Terminal.Result;
import conclave.packaging.Transcript.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Types the steps of a page on test hosts, and compares their output with the page. */
final class Reader implements AutoCloseable {
  /** Long enough for the first start in a clone, which builds Conclave. */
  private static final int COMMAND_LIMIT_MS = Integer.getInteger("conclave.commandMs", 15 * 60_000);

  private static final int QUERY_LIMIT_MS = Integer.getInteger("conclave.queryMs", 2 * 60_000);
  private static final long QUERY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final TestHosts hosts;
  private final String login;
  private final Map<String, Terminal> shells = new HashMap<>();
  private final Map<String, Terminal> services = new HashMap<>();
  private final StringBuilder recording = new StringBuilder();

  /**
   * @param login a command for each new terminal
   */
  Reader(Path installation, String login) throws Exception {
    this.hosts = new TestHosts(installation);
    this.login = login;
  }

  /**
   * Fails with the ends of the servers' logs at the first step that isn't as printed.
   *
   * @param recordingFile receives each command with its whole output, also after a failure
   */
  void follow(Path page, Path recordingFile) throws Exception {
    Files.createDirectories(recordingFile.getParent());
    for (Step step : Transcript.read(Files.readString(page))) {
      try {
        take(step);
      } catch (AssertionError e) {
        throw new AssertionError(step.typed() + "\n" + e.getMessage() + "\n" + logs(), e);
      } finally {
        Files.writeString(recordingFile, recording);
      }
    }
  }

  private void take(Step step) throws Exception {
    switch (step.kind()) {
      case GIVEN -> hosts.run(step.typed());
      case COMMAND -> run(step);
      case SERVICE -> {
        interrupt(step.host());
        services.put(step.host(), open(step.host()));
        services.get(step.host()).writeLine("exec " + step.typed());
        awaitProgress(step, services.get(step.host()));
      }
      case INPUT -> {
        Terminal service = services.get(step.host());
        if (step.typed().equals("^C")) {
          interrupt(step.host());
        } else {
          service.writeLine(step.typed());
        }
        awaitProgress(step, service);
      }
    }
  }

  private void awaitProgress(Step step, Terminal service) throws Exception {
    String output = service.await(step.shown().progress(), COMMAND_LIMIT_MS).group();
    record(step, output, "continues");
  }

  private void run(Step step) throws Exception {
    Terminal shell = shells.get(step.host());
    if (shell == null || !shell.alive()) {
      shell = open(step.host());
      shells.put(step.host(), shell);
    }
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(QUERY_LIMIT_MS);
    Result result = shell.run(step.typed(), COMMAND_LIMIT_MS);
    while (!step.shown().matches(result.exitCode(), result.output())
        && step.isQuery()
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(QUERY_PAUSE_NANOS);
      result = shell.run(step.typed(), COMMAND_LIMIT_MS);
    }
    record(step, result.output(), "exit code " + result.exitCode());
    if (!step.shown().matches(result.exitCode(), result.output())) {
      throw new AssertionError(
          "The page shows:\n%s\nThe command exited with %d, and printed:\n%s"
              .formatted(
                  String.join("\n", step.shown().lines()), result.exitCode(), result.output()));
    }
  }

  private void record(Step step, String output, String end) {
    recording.append("%s$ %s\n%s[%s]\n\n".formatted(step.host(), step.typed(), output, end));
  }

  private Terminal open(String host) throws Exception {
    Terminal terminal = new Terminal(hosts, host);
    assertThat(terminal.run(login, COMMAND_LIMIT_MS)).isEqualTo(new Result(0, ""));
    return terminal;
  }

  /** Stops the command that keeps running on a host, if there is one. It must exit with 0. */
  void interrupt(String host) {
    Terminal service = services.remove(host);
    if (service != null && service.alive()) {
      assertThat(service.interrupt()).as(service.log()).isZero();
    }
  }

  String logs() throws Exception {
    return hosts.run("print_logs");
  }

  @Override
  public void close() {
    hosts.close();
    shells.values().forEach(Terminal::close);
    services.values().forEach(Terminal::close);
  }
}
