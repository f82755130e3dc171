package conclave.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.packaging.Tour.Step;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Types the commands of the tour, and compares their output with the page. They run as a user
 * without rights, outside the checkout, and in a network namespace, where their ports are free.
 */
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class TourTest {
  private static final Path UNPACKED = Path.of(System.getProperty("conclave.unpacked"));
  private static final String NOBODY = "65534";

  private static final int OUTPUT_LIMIT_MS = 3 * 60_000;
  private static final int BUILD_LIMIT_MS = 15 * 60_000;

  private Path home;
  private NetworkNamespace network;
  private Terminal first;

  @BeforeEach
  void createHome() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "changing the user needs root");
    // The tests' own temporary directory is in the checkout.
    home = Files.createTempDirectory(Path.of("/tmp"), "conclave-tour");
    network = new NetworkNamespace();
  }

  @AfterEach
  void deleteHome() throws Exception {
    if (first != null) {
      first.close();
    }
    if (network != null) {
      network.close();
    }
    if (home != null) {
      Programs.run("rm", "-rf", home).orFail();
    }
  }

  @Test
  void worksAsPrinted() throws Exception {
    Programs.run("cp", "-R", UNPACKED, home.resolve("conclave")).orFail();
    giveHomeAway();

    // Creating an archive of classes would take longer than it saves.
    follow(home.resolve("conclave"), Map.of("CONCLAVE_ARCHIVE", "off"));
  }

  @Test
  @Tag("slow")
  void worksFromTheArchive() throws Exception {
    String name = UNPACKED.getFileName().toString();
    Files.copy(UNPACKED.getParent().resolveSibling(name + ".tar.gz"), home.resolve("a.tar.gz"));
    giveHomeAway();
    Programs.run(shell(home, Map.of(), "tar -xzf a.tar.gz")).orFail();

    follow(home.resolve(name), Map.of());
  }

  /** The clone has the last commit. It builds offline, from a copy of Maven's repository. */
  @Test
  @Tag("slow")
  void worksFromAClone() throws Exception {
    Path origin = home.resolve("origin.git");
    // With hard links, giving the copy away would change the owner of the checkout's objects.
    Programs.run("git", "clone", "--bare", "--no-local", "../..", origin).orFail();
    Path maven = Files.createDirectory(home.resolve(".m2"));
    Path libraries = maven.resolve("repository");
    Programs.run("cp", "-RL", System.getProperty("conclave.repository"), libraries).orFail();
    // These files tie each library to the mirror that it came from.
    Programs.run("find", libraries, "-name", "_remote.repositories", "-delete").orFail();
    Files.writeString(
        maven.resolve("settings.xml"), "<settings><offline>true</offline></settings>");
    giveHomeAway();
    Programs.run(shell(home, Map.of(), "git clone file://" + origin + " conclave")).orFail();

    // Java takes the home directory from /etc/passwd.
    follow(home.resolve("conclave"), Map.of("MAVEN_OPTS", "-Duser.home=" + home));
  }

  private void giveHomeAway() throws Exception {
    Programs.run("chown", "-R", NOBODY + ":" + NOBODY, home).orFail();
  }

  private void follow(Path directory, Map<String, String> variables) throws Exception {
    List<Step> steps = Tour.read(directory);
    assertThat(steps).extracting(Step::kind).contains(Tour.Kind.values());
    int limitMs = Files.exists(directory.resolve("pom.xml")) ? BUILD_LIMIT_MS : OUTPUT_LIMIT_MS;
    for (Step step : steps) {
      switch (step.kind()) {
        case COMMAND -> run(shell(directory, variables, step.typed()), step);
        case SERVICE -> {
          stopFirst();
          first = new Terminal(Files.createTempFile(home, "terminal", ".log"));
          first.start(shell(directory, variables, "exec " + step.typed()));
          first.await(step, limitMs);
        }
        case INPUT -> {
          first.type(step.typed());
          first.await(step, limitMs);
        }
      }
    }
    stopFirst();
  }

  private static void run(ProcessBuilder command, Step step) throws Exception {
    String output = Programs.run(command.redirectErrorStream(true)).out();
    // A page can't show that the last line has no end.
    String ended = output.isEmpty() || output.endsWith("\n") ? output : output + "\n";
    assertThat(ended).as(step.typed()).matches(step.output());
  }

  /** Sends SIGTERM, which servers treat like Ctrl-C. A build in the background ignores SIGINT. */
  private void stopFirst() {
    if (first != null) {
      assertThat(first.stop()).as(first.log()).isZero();
    }
  }

  private ProcessBuilder shell(Path directory, Map<String, String> variables, String line) {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups"));
    words.addAll(List.of("bash", "-c", line));
    ProcessBuilder command = network.command(words).directory(directory.toFile());
    command.environment().keySet().retainAll(List.of("PATH"));
    command.environment().put("HOME", home.toString());
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));
    command.environment().putAll(variables);
    return command;
  }

  /** A command that keeps running, and reads what the reader types. */
  private static final class Terminal extends ChildProcess {
    private int readChars;

    Terminal(Path log) {
      super(log);
    }

    void type(String line) throws IOException {
      OutputStream input = process().getOutputStream();
      input.write((line + "\n").getBytes(UTF_8));
      input.flush();
    }

    /** Waits until the step's lines follow those of the previous step. */
    void await(Step step, int limitMs) throws Exception {
      try {
        Await.until(step.typed(), limitMs, () -> !alive() || find(step).find(readChars));
      } catch (AssertionError e) {
        throw new AssertionError(log(), e);
      }
      Matcher found = find(step);
      assertThat(found.find(readChars)).as("%s in:%n%s", step, log()).isTrue();
      readChars = found.end();
    }

    private Matcher find(Step step) {
      return step.progress().matcher(log());
    }
  }
}
