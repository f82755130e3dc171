package conclave.cli;

import static conclave.harness.Issuer.FAR_FUTURE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import conclave.admin.connection.Target;
import conclave.cli.common.Captured;
import conclave.client.ClientOptions;
import conclave.client.TlsOptions;
import conclave.harness.Await;
import conclave.harness.FreePorts;
import conclave.harness.Issuer;
import conclave.harness.LogLines;
import conclave.protocol.security.Withdrawals;
import conclave.server.ConclaveServer;
import conclave.server.auth.CommandTls;
import conclave.server.config.ZooCfg;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose certificate comes from the same CA as those of its clients. */
@Tag("full")
@Timeout(300)
class SharedAuthorityTest {
  private static final int WAIT_MS = 60_000;
  private static final String SHARED = "clients and members share a CA";

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;
  @AutoClose private ConclaveServer server;
  private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private Issuer issuing;

  @BeforeEach
  void issueCertificates() throws Exception {
    Issuer root = Issuer.root("CN=root", FAR_FUTURE);
    root.writeTrustStore(dir.resolve("root.pem"));
    issuing = root.intermediate("CN=policy", FAR_FUTURE).intermediate("CN=issuing", FAR_FUTURE);
    issuing.writeTrustStore(dir.resolve("issuing.pem"));
    issue("member", 23);
    issue("admin", 23);
  }

  /** Issues a certificate that lasts a day, and returns its expiry. */
  private Instant issue(String name, int hoursLeft, String... extras) throws Exception {
    Instant expiry = now.plus(Duration.ofHours(hoursLeft));
    Path next =
        issuing.issue(
            dir.resolve("next"), "CN=" + name, expiry.minus(Duration.ofDays(1)), expiry, extras);
    Files.move(next, dir.resolve(name + ".pem"), StandardCopyOption.ATOMIC_MOVE);
    return expiry;
  }

  private void start(String... settings) throws Exception {
    Files.writeString(Files.createDirectories(dir.resolve("data")).resolve("myid"), "1");
    String text =
        """
        pathsRelativeToFile=true
        dataDir=data
        initLimit=30
        syncLimit=30
        standaloneEnabled=false
        server.1=127.0.0.1:%d:%d
        sslQuorum=true
        sslQuorumReloadCertFiles=true
        ssl.quorum.keyStore.location=member.pem
        ssl.quorum.trustStore.location=issuing.pem
        secureClientPort=%d
        secureClientPortAddress=127.0.0.1
        client.certReload=true
        ssl.keyStore.location=member.pem
        ssl.trustStore.location=root.pem
        admin.serverPort=0
        admin.serverAddress=127.0.0.1
        X509AuthenticationProvider.superUser=CN=admin
        protect.root=true
        protect.commands=true
        4lw.commands.whitelist=srvr,mntr
        """
            .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());
    Path file = Files.writeString(dir.resolve("zoo.cfg"), text + String.join("\n", settings));
    server =
        ConclaveServer.start(ZooCfg.load(file, Map.of()), (code, what, cause) -> fail(what, cause));
    Await.until("it serves", WAIT_MS, server.view()::isServing);
  }

  private String run(String holder, String command) {
    captured.reset();
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(
        1,
        List.of(
            "--timeout=30s",
            "--server=127.0.0.1:" + server.secureClientPort(),
            "--cacert=" + dir.resolve("root.pem"),
            "--cert=" + dir.resolve(holder + ".pem")));
    Main.execute(words.toArray(String[]::new));
    return captured.out() + captured.err();
  }

  private String security() {
    return run("admin", "status --security");
  }

  private void awaitExpiry(Instant expiry) throws Exception {
    Await.until(
        "the renewal", WAIT_MS, () -> server.view().certificateExpiry().get().equals(expiry));
  }

  @Test
  void theRootForClientsAndTheIssuingCaForMembersAreOneCa() throws Exception {
    start();
    assertThat(security()).contains(SHARED, "cure: name the members in ssl.quorum.allowedNames");

    server.close();
    start("ssl.quorum.allowedNames=cn:member");
    assertThat(security())
        .doesNotContain(SHARED)
        .contains(
            "cure: name the clients and the super user in ssl.allowedNames", "No data is exposed");
  }

  @Test
  void aCertificateForADayWarnsOnlyInItsLastFifth() throws Exception {
    start();
    issue("solr", 5);
    run("solr", "ls /");
    assertThat(security() + run("admin", "status")).contains("Verdict").doesNotContain("expires");

    Instant expiry = issue("kafka", 4);
    run("kafka", "ls /");
    awaitExpiry(issue("member", 4));
    assertThat(security())
        .contains("a certificate expires", "CN=kafka expires")
        .doesNotContain("solr");
    assertThat(run("admin", "status"))
        .contains(
            "a certificate expires at " + expiry, "a client's certificate expires at " + expiry);
  }

  @Test
  void eachStoreNeedsOnlyItsOwnUsage() throws Exception {
    issue("outgoing", 10);
    issue("member", 10);
    start(
        "ssl.quorum.client.keyStore.location=outgoing.pem",
        "ssl.client.keyStore.location=outgoing.pem");
    issue("outgoing", 20, "clientAuth");
    awaitExpiry(issue("member", 20, "serverAuth"));
  }

  @ParameterizedTest
  @CsvSource({
    "other, false, allowedNames has no name",
    "other, true, allowedNames has no name",
    "member, false, lacks the CA"
  })
  void aRenewalMustKeepAListedNameAndItsCa(String name, boolean checksRevocations, String reason)
      throws Exception {
    Instant expiry = issue("member", 10, "spiffe://a/member");
    start(
        "ssl.quorum.allowedNames=uri:spiffe://a/member",
        "ssl.allowedNames=cn:admin",
        "ssl.quorum.crl=" + checksRevocations);
    issuing = name.equals("member") ? Issuer.root("CN=other", FAR_FUTURE) : issuing;
    TlsOptions ofConsole = TlsOptions.of(CommandTls.ofMember(server.config()));
    try (LogLines log = new LogLines()) {
      issue("member", 9, "spiffe://a/" + name);
      Await.until("the refusal", WAIT_MS, () -> log.messages().toString().contains(reason));
    }
    assertThat(server.view().certificateExpiry()).contains(expiry);
    Target own =
        Target.of(
            "127.0.0.1:" + server.secureClientPort(), ClientOptions.defaults().withTls(ofConsole));
    assertThat(own.ask(own.listed().get(0), "srvr", WAIT_MS)).contains("Mode");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member.pem", "root.pem", "issuing.pem"})
  void statusWarnsWhileAChangedFileIsNotLoaded(String name) throws Exception {
    Path file = Files.copy(dir.resolve(name), dir.resolve("served.pem"));
    String setting =
        Map.of("member.pem", "keyStore", "root.pem", "trustStore")
            .getOrDefault(name, "quorum.trustStore");
    start("ssl." + setting + ".location=served.pem");
    Files.writeString(file, "half a file");
    String warning = "cannot load its changed TLS files";
    Await.until("the warning", WAIT_MS, () -> run("admin", "status").contains(warning));
    Files.copy(dir.resolve(name), file, StandardCopyOption.REPLACE_EXISTING);
    Await.until("its end", WAIT_MS, () -> !run("admin", "status").contains(warning));
  }

  /** Java ignores the dates of a trusted CA, but etcdctl and curl don't. */
  @Test
  void theExpiryOfTheTrustedCaCountsUntilItIsReissued() throws Exception {
    Instant end = now.plus(Duration.ofHours(1));
    issuing = Issuer.root("CN=root", end);
    Path trusted = issuing.writeTrustStore(dir.resolve("root.pem"));
    Instant expiry = issue("member", 23);
    issue("admin", 23);
    start("ssl.quorum.trustStore.location=root.pem");
    assertThat(run("admin", "status")).contains("a certificate expires at " + end);

    Path reissued = issuing.reissue(issuing, Instant.EPOCH).writeTrustStore(dir.resolve("next"));
    Files.write(trusted, Files.readAllBytes(reissued), StandardOpenOption.APPEND);
    awaitExpiry(expiry);
  }

  @Test
  void theLossOfAHostNameOrOfTheOwnCaIsLogged() throws Exception {
    issue("member", 23, "dns:service.example");
    start();
    try (LogLines log = new LogLines()) {
      awaitExpiry(issue("member", 22));
      assertThat(log.messages().toString()).contains("is no longer for service.example");
      Issuer.root("CN=next", FAR_FUTURE).writeTrustStore(dir.resolve("issuing.pem"));
      Await.until(
          "the warning", WAIT_MS, () -> log.messages().toString().contains("no longer has the CA"));
    }
  }

  @Test
  void aSuperUserWhoIsNotListedIsReported() throws Exception {
    start("ssl.allowedNames=cn:solr");
    assertThat(server.view().exposure().toString())
        .contains("lacks the super user", "add cn:admin");
    server.close();
    start("ssl.allowedNames=cn:admin");
    assertThat(security()).contains("cn:admin").doesNotContain("lacks the super user");
    server.close();
    start(
        "X509AuthenticationProvider.identity=cn",
        "X509AuthenticationProvider.superUser=CN=admin,O=a");
    assertThat(server.view().exposure().toString())
        .contains("no certificate can be the super user");
  }

  @Test
  void aRefusedClientLearnsThatItsCertificateMayBeTheCause() throws Exception {
    String list = Withdrawals.ofCertificate("solr", new Withdrawals.Entry(1, false, "")).text();
    Files.writeString(
        Files.createDirectory(dir.resolve("data")).resolve("conclave.withdrawn"), list);
    issue("solr", 23);
    int etcdPort = FreePorts.next();
    start("sslEtcd=true", "etcdClientPort=" + etcdPort);
    assertThat(run("solr", "ls /")).contains("certificate as withdrawn");
    assertThat(run("solr", "top")).contains("certificate as withdrawn");
    captured.reset();
    Main.execute(
        "key",
        "get",
        "a",
        "--server=https://127.0.0.1:" + etcdPort,
        "--cacert=" + dir.resolve("root.pem"),
        "--cert=" + dir.resolve("solr.pem"));
    assertThat(captured.err()).contains("certificate as withdrawn");
  }

  @Test
  void listsThatUndoTheirProtectionAreReported() throws Exception {
    start("ssl.quorum.allowedNames=cn:member,dns:solr", "ssl.allowedNames=cn:admin,dns:solr");
    assertThat(security())
        .contains("dns:solr is also listed as a member", "their rights depend on another");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheMembersCaExemptsANameFromTheListOfClients(boolean checksRevocations)
      throws Exception {
    Issuer other = Issuer.root("CN=other", FAR_FUTURE);
    Files.write(
        dir.resolve("root.pem"),
        Files.readAllBytes(other.writeTrustStore(dir.resolve("other.pem"))),
        StandardOpenOption.APPEND);
    other.issue(dir.resolve("impostor.pem"), "CN=backup", FAR_FUTURE);
    issue("backup", 23);
    start(
        "ssl.quorum.allowedNames=cn:member,cn:backup",
        "ssl.allowedNames=cn:admin",
        "ssl.quorum.crl=" + checksRevocations);
    assertThat(run("backup", "ls /")).isEqualTo("zookeeper\n");
    assertThat(run("impostor", "ls /")).contains("not listed");
  }
}
