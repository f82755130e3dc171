package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Command;
import conclave.harness.Installed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A real Kubernetes cluster of one node, in namespaces without a link to this machine. It has this
 * build's image as {@code localhost/conclave}, and that of 0.7.0 as {@code localhost/previous}. The
 * scripts in {@code src/test/node} set it up.
 */
final class KubeNode implements AutoCloseable {
  private static final String PREVIOUS_COMMIT = "c91b8d75";
  private static final Path PREVIOUS = BuiltImage.folder("test-release-" + PREVIOUS_COMMIT);
  private static final Path SCRIPTS = Path.of("src/test/node").toAbsolutePath();

  static final Path PREVIOUS_CHART = PREVIOUS.resolve("chart");

  private final List<String> hostBefore = HostState.read();
  private final Path home = Files.createTempDirectory("conclave-node");

  /** No ChildProcess, which would be killed before it has removed its cgroups. */
  private final Process confinement;

  private KubeNode(List<String> images) throws IOException {
    confinement =
        withOwnVariables(SCRIPTS.resolve("confine.sh"), home, SCRIPTS.resolve("boot.sh"), images)
            .startWithPipes();
  }

  static boolean canRun() {
    return System.getProperty("user.name").equals("root") && Container.HAS_CGROUPS_V1;
  }

  static KubeNode start() throws Exception {
    Command.of(SCRIPTS.resolve("build-release.sh"), PREVIOUS_COMMIT, PREVIOUS).run().orFail();
    KubeNode node =
        new KubeNode(
            List.of(
                "etcd=" + BuiltImage.forEtcd().layout(),
                "conclave=" + BuiltImage.get().layout(),
                "previous=" + PREVIOUS.resolve("layout")));
    Runtime.getRuntime().addShutdownHook(new Thread(node::stop));
    Awaitility.await()
        .atMost(Duration.ofMinutes(6))
        .untilAsserted(
            () -> assertThat(node.home.resolve("node.log")).content().contains("node is ready"));
    return node;
  }

  /** The user's variables may name a proxy or another cluster. */
  private static Command withOwnVariables(Object... words) {
    String installed =
        Stream.of(Installed.program("kubernetes", "kubelet"), Installed.program("node", "ctr"))
            .map(program -> Path.of(program).getParent())
            .filter(Objects::nonNull)
            .map(folder -> folder + ":")
            .collect(Collectors.joining());
    return Command.of(words)
        .withoutVariables(".*")
        .variable("PATH", installed + System.getenv("PATH") + ":/usr/sbin");
  }

  /** Returns a new directory that both the test and the node's commands can write to. */
  Path directory(String name) throws IOException {
    return Files.createDirectory(home.resolve(name));
  }

  /** Returns a command that runs on the node, where the names and addresses of services work. */
  Command command(Path directory, Object... words) {
    long init = confinement.children().flatMap(ProcessHandle::children).toList().get(0).pid();
    return withOwnVariables("nsenter", "--target", init, "--mount", "--net", "--pid")
        .with("env", "-C", directory, "HOME=/var/tmp", "TMPDIR=/var/tmp", words);
  }

  private void stop() {
    try {
      confinement.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    confinement.onExit().join();
    Command.of("rm", "-rf", "--one-file-system", home).run().orFail();
  }

  /** Ends the node, and fails if it has changed this machine. */
  @Override
  public void close() {
    stop();
    assertThat(HostState.read())
        .as("this machine's sysctls, cgroups and mounts")
        .anyMatch(line -> line.startsWith("/proc/sys/kernel/panic:"))
        .containsExactlyInAnyOrderElementsOf(hostBefore);
  }
}
