package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.cli.server.ServerCommand;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.ClosedPort;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Issuer;
import conclave.harness.Jvm;
import conclave.harness.LogLines;
import conclave.server.ConclaveServer;
import conclave.server.config.Environment;
import conclave.server.config.ZooCfg;
import conclave.testkit.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What {@code status --security}, {@code status}, the log and the first screen say is open. */
@Timeout(300)
class SecurityStatusTest {
  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;

  private String run(int exitCode, String line) {
    captured.reset();
    assertThat(Main.execute(line.split(" ")))
        .as(() -> captured.out() + captured.err())
        .isEqualTo(exitCode);
    return captured.out();
  }

  private String security(int exitCode, String servers) {
    return run(exitCode, "status --security --timeout 20s " + servers);
  }

  @Test
  void everyPortOfADefaultServerIsNamedWithItsCure() throws Exception {
    try (TestServer server =
        TestServer.start(
            "admin.enableServer=true",
            "admin.serverAddress=127.0.0.1",
            "admin.serverPort=0",
            "etcdClientPort=0")) {
      run(0, "create --server " + server.connectString() + " /open");
      String admin = ":" + server.server().adminPort();
      assertThat(security(1, server.connectString()))
          .contains(admin, ":" + server.server().etcdClientPort())
          .contains("admin.serverPort: reads settings, clients", "then set protect.commands")
          .contains("every client may change /open")
          .endsWith("Data is exposed only to programs on the same machine.\n");
      assertThat(run(1, "status --security --json --timeout 20s " + server.connectString()))
          .startsWith("{\"level\":\"exposed\"");

      captured.reset();
      ServerCommand.printBanner(
          server.server().config(), server.server(), Map.of(), false, System.out);
      assertThat(captured.out()).contains("admin     127.0.0.1, port " + admin.substring(1));
    }
  }

  @Test
  void anOpenPortForEtcdBesideRequiredLoginsIsReported() {
    try (LogLines log = new LogLines();
        TestServer server =
            TestServer.start(
                "etcdClientPort=0", "enforce.auth.enabled=true", "enforce.auth.schemes=digest")) {
      String open = "etcd's port " + server.server().etcdClientPort() + " is open";
      assertThat(log.messages()).anyMatch(line -> line.contains(open));
      assertThat(run(0, "status --timeout 20s " + server.connectString())).contains(open);
      assertThat(security(1, server.connectString())).contains("any made-up password passes");
    }
  }

  @Test
  void withAnonymousSessionsTheAclsAtTheTopDecide() throws Exception {
    try (ClosedPort down = new ClosedPort();
        TestServer server =
            TestServer.start(
                "protect.root=true",
                "protect.subtrees=true",
                "protect.keys=true",
                "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=")) {
      String create = "create --auth digest:super:secret --server " + server.connectString();
      run(0, create + " /closed data auth::cdrwa");
      security(0, server.connectString());
      assertThat(security(3, server.connectString() + "," + down.address()))
          .contains("not checked");

      run(0, create + " /readable data world:anyone:r");
      assertThat(security(1, server.connectString())).contains("may read the data of /readable");
    }
  }

  @Test
  void misspeltSettingsAreNamedWithTheLikelyOne() throws Exception {
    Path file =
        Files.write(
            dir.resolve("zoo.cfg"),
            List.of(
                "dataDir=" + dir,
                "clientPort=0",
                "clientPortAddress=127.0.0.1",
                "admin.enableServer=false",
                "sslQourum=true",
                "tickTiem=1",
                "ssl.keyStore.passwordS3cretWithoutSeparator"));
    Environment variables = new Environment(Map.of("CONCLAVE_AUDIT_ENABLED", "true"));
    try (ConclaveServer server =
        ConclaveServer.start(ZooCfg.load(file, Map.of(), variables), (code, what, cause) -> {})) {
      assertThat(security(1, "127.0.0.1:" + server.clientPort()))
          .contains("zoo.cfg:5: sslQourum is no setting", "cure: write sslQuorum")
          .contains("CONCLAVE_AUDIT_ENABLED is no setting", "cure: write CONCLAVE_AUDIT_ENABLE")
          .contains("zoo.cfg:7: a key is no setting")
          .doesNotContain("tickTiem", "S3cret");
    }
  }

  @Test
  @Tag("full")
  void aSharedAuthorityAndAnExpiringCertificateAreReported() throws Exception {
    Path pem =
        Issuer.root("CN=ca", Issuer.FAR_FUTURE)
            .issue(dir.resolve("all.pem"), "CN=all", Instant.now().plus(Duration.ofDays(2)));
    try (ConfiguredMembers members = new ConfiguredMembers(dir)) {
      members.configure(
          1,
          members.lines(1),
          "standaloneEnabled=false",
          "secureClientPort=0",
          "sslQuorum=true",
          "ssl.keyStore.location=" + pem,
          "ssl.trustStore.location=" + pem,
          "ssl.quorum.keyStore.location=" + pem,
          "ssl.quorum.trustStore.location=" + pem);
      members.serve(1);
      assertThat(security(1, members.address(1)))
          .contains("exposed  clients and members share a CA", "a certificate expires on");
    }
  }

  @Test
  @Tag("slow")
  void aSecureTestEnsembleExposesNothing() throws Exception {
    Command command =
        Command.of(Jvm.conclave(), "ensemble", "--secure", "--dir", dir.resolve("e"))
            .with("--base-port", FreePorts.next());
    try (ChildProcess ensemble = command.start(dir.resolve("log"))) {
      try {
        Await.until(
            "it runs", 180_000, () -> !ensemble.alive() || ensemble.log().contains("leads, epoch"));
        assertThat(ensemble.log()).contains("leads, epoch", "https://127.0.0.1:");
        run(0, "cert client app --path /app --prefix app/ --dir " + dir.resolve("e"));
        run(0, "key put app/a b --profile " + dir.resolve("e/app/client.profile"));
        String admin = "--profile " + dir.resolve("e/admin.profile");
        assertThat(security(0, admin)).endsWith("No data is exposed.\n");
        assertThat(run(0, "shell " + admin + " top -t -i 100ms")).contains("leader", "CLIENT ");

        String servers = Files.readAllLines(dir.resolve("e/admin.profile")).get(0).split("=")[1];
        String trusting = " --cacert " + dir.resolve("e/admin/members-ca.pem");
        assertThat(run(1, "status " + servers)).contains("expects TLS");
        assertThat(run(1, "status " + servers + trusting)).contains("use --cert");
        run(3, "key get a --server " + servers);
        assertThat(captured.err()).contains("expects TLS");
        run(3, "key get a --timeout 10s --server " + servers + trusting);
        assertThat(captured.err()).contains("use --cert");
      } finally {
        ensemble.stop();
      }
    }
  }
}
