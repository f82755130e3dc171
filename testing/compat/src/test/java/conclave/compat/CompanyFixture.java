package conclave.compat;

import static conclave.harness.Issuer.FAR_FUTURE;

import conclave.harness.Issuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members with the settings of the page "Your company's CA", and a CA with an intermediate.
 */
@Tag("slow")
@Timeout(800)
abstract class CompanyFixture {
  static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
  static final int WAIT_MS = 120_000;

  @TempDir Path home;
  @AutoClose ManualEnsemble ensemble;
  Issuer issuing;

  @BeforeEach
  void configure() throws Exception {
    ensemble = new ManualEnsemble(home);
    Issuer root = Issuer.root("CN=root", FAR_FUTURE);
    root.writeTrustStore(home.resolve("ca.pem"));
    issuing = root.intermediate("CN=issuing", FAR_FUTURE);
    issueAll(Duration.ofDays(1));
    for (int id = 1; id <= HOSTS.size(); id++) {
      String host = ManualEnsemble.host(id);
      Files.writeString(
          Files.createDirectories(home.resolve(host + "/data")).resolve("myid"),
          Integer.toString(id));
      String text =
          """
          dataDir=0.0.0.0/data
          initLimit=30
          syncLimit=30
          autopurge.purgeInterval=1
          server.1=127.0.0.1:2888:3888
          server.2=127.0.0.2:2888:3888
          server.3=127.0.0.3:2888:3888
          secureClientPortAddress=0.0.0.0
          admin.serverAddress=0.0.0.0
          """
              + block("ssl.quorum.allowedNames=cn:");
      Files.writeString(
          home.resolve(host + "/zoo.cfg"),
          ensemble
                  .localised(text)
                  .replace("0.0.0.0", host)
                  .replace("=2379\n", "=" + ensemble.etcdPort + "\n")
              + "admin.serverPort="
              + ensemble.adminPort
              + "\n");
    }
    Files.writeString(home.resolve("admin.profile"), servers() + "cacert=ca.pem\ncert=admin.pem\n");
    Files.write(
        home.resolve("backup.cfg"), block("ssl.quorum.allowedNames=cn:").lines().limit(5).toList());
  }

  /** Returns the line of a profile. */
  String servers() {
    return HOSTS.stream()
        .map(host -> host + ":" + ensemble.clientPort)
        .collect(Collectors.joining(",", "server=", "\n"));
  }

  /** Returns the first block of the page on TLS that contains a text. */
  String block(String text) throws IOException {
    return ManualEnsemble.blocks("tls.md").stream()
        .map(block -> String.join("\n", block.lines()) + "\n")
        .filter(block -> block.contains(text))
        .findFirst()
        .orElseThrow()
        .replace("/etc/conclave", home.toString());
  }

  /** Replaces the certificates as an issuer's agent does, and returns their expiry. */
  Instant issueAll(Duration life) throws Exception {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Path next = home.resolve("next");
    issuing.issue(
        next, "CN=conclave,O=Example", now, now.plus(life), "ip:127.0.0.2", "ip:127.0.0.3");
    Files.move(next, home.resolve("member.pem"), StandardCopyOption.ATOMIC_MOVE);
    issuing.issue(next, "CN=conclave-admin,O=Example", now, now.plus(life), "clientAuth");
    Files.move(next, home.resolve("admin.pem"), StandardCopyOption.ATOMIC_MOVE);
    return now.plus(life);
  }

  void append(String host, String settings) throws IOException {
    Files.writeString(home.resolve(host + "/zoo.cfg"), settings, StandardOpenOption.APPEND);
  }

  void startAll() throws Exception {
    for (String host : HOSTS) {
      ensemble.follow("conclave server " + host + "/zoo.cfg");
    }
    ensemble.awaitServers();
  }

  String asAdmin(int exitCode, String command) throws Exception {
    return ensemble.run(exitCode, "conclave " + command + " --profile admin.profile");
  }
}
