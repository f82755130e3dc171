package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.FreePorts;
import conclave.replica.Serving;
import conclave.server.ConclaveServer;
import conclave.server.config.ZooCfg;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The directory of {@code init}, and hosts that have only what was copied to them. */
final class OperatorDirectory implements AutoCloseable {
  final Path home;
  final int clientPort = FreePorts.next();
  final int adminPort = FreePorts.next();
  private final int quorumPort = FreePorts.next();
  private final int electionPort = FreePorts.next();
  private final Path hosts;
  private final Captured captured;
  private final Map<String, ConclaveServer> servers = new HashMap<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  OperatorDirectory(Path parent, Captured captured, String argumentsOfInit) {
    home = parent.resolve("operator");
    hosts = parent.resolve("hosts");
    this.captured = captured;
    run(
        0,
        "init %s --client-port %d --admin-port %d --quorum-port %d --election-port %d --etcd-port %d"
            .formatted(
                argumentsOfInit,
                clientPort,
                adminPort,
                quorumPort,
                electionPort,
                FreePorts.next()));
  }

  /** Runs a command in the directory, or as its administrator, and returns the output. */
  String run(int exitCode, String line) {
    int actual = exitCodeOf(line);
    String output = captured.out() + captured.err();
    assertThat(actual).as(line + "\n" + output).isEqualTo(exitCode);
    return output;
  }

  int exitCodeOf(String line) {
    captured.reset();
    String option =
        line.matches("(init|cert) .*")
            ? "--dir=" + home
            : line.matches(".*--(profile|config).*")
                ? ""
                : "--profile=" + home.resolve("admin.profile");
    return Main.execute((line + " " + option).split(" +"));
  }

  String read(String file) throws IOException {
    return Files.readString(home.resolve(file));
  }

  X509Certificate certificate(String file) throws Exception {
    String pem = read(file);
    byte[] text = pem.substring(pem.indexOf("-----BEGIN CERTIFICATE")).getBytes(UTF_8);
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(text));
  }

  /** Returns a server's line for {@code member add}. */
  String line(int id, String host) {
    return "%d=%s:%d:%d".formatted(id, host, quorumPort, electionPort);
  }

  /** Returns the copy of a folder on its host. */
  Path host(String name) {
    return hosts.resolve(name);
  }

  /** Copies the files of a folder whose names end in a text. */
  void copy(String name, String ending) throws IOException {
    try (Stream<Path> files = Files.walk(home.resolve(name))) {
      for (Path file :
          files
              .filter(Files::isRegularFile)
              .filter(each -> each.toString().endsWith(ending))
              .toList()) {
        Path copy = hosts.resolve(home.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.move(
            Files.copy(file, copy.resolveSibling("next")), copy, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Copies the folders to their hosts, and starts the servers there. */
  void start(String... names) throws Exception {
    for (String name : names) {
      copy(name, "");
      servers.put(
          name,
          ConclaveServer.start(
              ZooCfg.load(host(name).resolve("zoo.cfg"), Map.of()),
              (code, what, cause) -> failures.add(cause)));
    }
  }

  void awaitServers() throws Exception {
    Await.until(
        "all serve",
        120_000,
        () -> servers.values().stream().allMatch(each -> each.role().serving() == Serving.ALL));
  }

  void stop(String name) {
    servers.remove(name).close();
  }

  @Override
  public void close() {
    servers.values().parallelStream().forEach(ConclaveServer::close);
    assertThat(failures).isEmpty();
  }
}
