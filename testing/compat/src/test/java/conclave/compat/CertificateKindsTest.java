package conclave.compat;

import static conclave.harness.Issuer.FAR_FUTURE;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.admin.security.SecurityFinding;
import conclave.admin.security.SecurityReport;
import conclave.admin.security.StoredWithdrawals;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.TlsOptions;
import conclave.compat.IssuedKeys.Port;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.ChildProcesses;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Issuer;
import conclave.harness.Jvm;
import conclave.protocol.security.Withdrawals;
import conclave.report.PortFinding;
import conclave.server.auth.CommandTls;
import conclave.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tries each kind of certificate at each port of Conclave and of etcd, with full and resumed
 * handshakes, and compares the result with {@code status --security}.
 */
@Tag("slow")
@Timeout(600)
class CertificateKindsTest {
  private static final int WAIT_MS = 60_000;

  private enum Kind {
    VALID,
    NO_SUBJECT,
    NOT_LISTED,
    WITHDRAWN,
    EXPIRED,
    EXPIRED_INTERMEDIATE,
    ANOTHER_CA,
    NONE
  }

  /**
   * @param name as in the report
   */
  private record Listener(String name, Port kind, int port) {}

  /**
   * @param sessionMs when the session was created; 0 if the handshake has failed
   */
  private record Visit(boolean isServed, long sessionMs) {}

  /** A client with its own cache of sessions. */
  private record Client(Kind kind, Listener listener, String protocol, SSLContext context) {
    Visit visit() {
      long sessionMs = 0;
      try (SSLSocket socket =
          (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", listener.port())) {
        socket.setSoTimeout(WAIT_MS);
        socket.setEnabledProtocols(new String[] {protocol});
        socket.startHandshake();
        sessionMs = socket.getSession().getCreationTime();
        socket
            .getOutputStream()
            .write(
                IssuedKeys.question(
                    listener.kind(), ThreadLocalRandom.current().nextLong(1_000, 1L << 40)));
        return new Visit(socket.getInputStream().read() >= 0, sessionMs);
      } catch (IOException refused) {
        return new Visit(false, sessionMs);
      }
    }

    @Override
    public String toString() {
      return listener.name() + " " + protocol + " " + kind;
    }
  }

  @TempDir private Path dir;
  @AutoClose private ChildProcesses processes;
  private final List<Listener> listeners = new ArrayList<>();
  private List<String> protocols = List.of("TLSv1.2", "TLSv1.3");
  private Issuer issuer;
  private Path authority;

  @BeforeEach
  void createKeys() throws Exception {
    processes = new ChildProcesses(dir);
    issuer = Issuer.root("CN=ca", FAR_FUTURE);
    authority = issuer.writeTrustStore(dir.resolve("ca.pem"));
    issuer.issue(dir.resolve("server.pem"), "CN=server", FAR_FUTURE, "dns:listed");
    issuer.issue(file(Kind.VALID), "CN=ann", FAR_FUTURE, "dns:listed");
    issuer.issue(file(Kind.NO_SUBJECT), "", FAR_FUTURE, "dns:listed");
    issuer.issue(file(Kind.NOT_LISTED), "CN=root", FAR_FUTURE, "dns:other");
    issuer.issue(file(Kind.WITHDRAWN), "CN=former", FAR_FUTURE, "dns:listed");
    Issuer.root("CN=ca", FAR_FUTURE)
        .issue(file(Kind.ANOTHER_CA), "CN=ann", FAR_FUTURE, "dns:listed");
  }

  private Path file(Kind kind) {
    return kind == Kind.NONE ? null : dir.resolve(kind + ".pem");
  }

  private int port(String name, Port kind) {
    Listener listener = new Listener(name, kind, FreePorts.next());
    listeners.add(listener);
    return listener.port();
  }

  @ParameterizedTest(name = "lists: {0}, tickets: {1}, provider: {2}")
  @CsvSource({"true, true, auto", "true, false, auto", "false, true, auto", "true, true, JDK"})
  void everyPortOfAMemberDoesWhatTheReportSays(
      boolean hasLists, boolean hasTickets, String provider) throws Exception {
    Files.writeString(Files.createDirectory(dir.resolve("data")).resolve("myid"), "1");
    Files.writeString(
        dir.resolve("zoo.cfg"),
        """
        dataDir=data
        initLimit=30
        syncLimit=30
        standaloneEnabled=false
        server.1=127.0.0.1:%d:%d
        sslQuorum=true
        ssl.quorum.keyStore.location=server.pem
        ssl.quorum.trustStore.location=ca.pem
        ssl.keyStore.location=server.pem
        ssl.trustStore.location=ca.pem
        secureClientPort=%d
        secureClientPortAddress=127.0.0.1
        sslEtcd=true
        etcdClientPort=%d
        admin.serverPort=%d
        admin.serverAddress=127.0.0.1
        admin.forceHttps=true
        admin.needClientAuth=true
        console.port=%d
        console.ssl=true
        console.needClientAuth=true
        X509AuthenticationProvider.superUser=CN=ann
        protect.root=true
        protect.keys=true
        %s
        """
            .formatted(
                port("quorum port", Port.QUORUM),
                port("election port", Port.ELECTION),
                port("secureClientPort", Port.CLIENT),
                port("etcdClientPort", Port.ETCD),
                port("admin.serverPort", Port.ADMIN),
                port("console.port", Port.ADMIN),
                hasLists ? "ssl.allowedNames=dns:listed\nssl.quorum.allowedNames=dns:listed" : ""));
    start(
        Command.of(
            Jvm.conclave(
                "-Djdk.tls.server.enableSessionTicketExtension=" + hasTickets,
                "-Dzookeeper.ssl.sslProvider=" + provider,
                "-Dzookeeper.ssl.quorum.sslProvider=" + provider),
            "server",
            "zoo.cfg"));
    Target admin = target("secureClientPort");
    List<Client> withdrawn = clients(Kind.WITHDRAWN);
    assertThat(withdrawn).allMatch(CertificateKindsTest::resumesTwice);
    try (ConclaveClient client = admin.connect().join()) {
      new StoredWithdrawals(client)
          .change(list -> Withdrawals.ofCertificate("former", new Withdrawals.Entry(1, false, "")));
    }
    assertRefused(withdrawn);
    assertRefused(clients(Kind.WITHDRAWN));

    checkOtherKinds(hasLists);
    checkReport(admin, hasLists);
  }

  @Test
  void aMemberWithTheFlagsOfEtcdDoesWhatTheReportSays() throws Exception {
    start(
        Command.of(Jvm.conclave(), "etcd", "--peer-cert-allowed-hostname=listed")
            .with(etcdFlags(Port.ELECTION)));
    checkOtherKinds(true);
    checkReport(target("etcdClientPort"), true);
  }

  @Test
  void etcdAdmitsTheSameKinds() throws Exception {
    // Java resumes TLS 1.2 only with the extended master secret, which this etcd lacks.
    protocols = List.of("TLSv1.3");
    start(Command.of("etcd", "--peer-cert-allowed-hostname=listed").with(etcdFlags(Port.ETCD)));
    checkOtherKinds(true);
  }

  @ParameterizedTest(name = "etcd: {0}")
  @ValueSource(booleans = {true, false})
  void aPeerNeedsTheAllowedCommonName(boolean isEtcd) throws Exception {
    start(
        (isEtcd ? Command.of("etcd") : Command.of(Jvm.conclave(), "etcd"))
            .with("--peer-cert-allowed-cn=ann", etcdFlags(isEtcd ? Port.ETCD : Port.ELECTION)));
    assertThat(clients(Kind.NO_SUBJECT))
        .allMatch(
            client -> client.visit().isServed() != client.listener().name().equals("etcdPeerUrls"));
  }

  @Test
  void aLearnerWithoutTlsIsReportedAndLogged() throws Exception {
    ChildProcess server = start(Command.of(Jvm.conclave(), "etcd", withoutLists()));
    String url = "http://127.0.0.9:" + FreePorts.next();
    call("cluster/member/add", "{'isLearner':true,'peerURLs':['%s']}".formatted(url));

    assertThat(SecurityReport.ask(target("etcdClientPort"), WAIT_MS).text())
        .containsPattern("exposed +etcdPeerUrls: .*without TLS.*" + url);
    Await.until("the warning", WAIT_MS, () -> server.log().contains(url + " without TLS"));
  }

  /** Without {@code --client-cert-auth}, a certificate names no user. */
  @Test
  void aPageGivesACertificateNoMoreThanTheCallsDo() throws Exception {
    start(
        Command.of(
            Jvm.conclave("-Dzookeeper.X509AuthenticationProvider.superUser=CN=ann"),
            "etcd",
            withoutLists(),
            "--client-cert-auth=false"));
    call("auth/user/add", "{'name':'root','password':'secret'}");
    call("auth/user/grant", "{'user':'root','role':'root'}");
    call("auth/enable", "{}");

    assertThat(etcdPort().post("/v3/kv/range", "{\"key\":\"YQ==\"}").body())
        .contains("user name is empty");
    assertThat(etcdPort().get("/commands/sizes?prefix=a").statusCode()).isEqualTo(403);
  }

  private List<String> withoutLists() {
    return etcdFlags(Port.ELECTION).stream().filter(flag -> !flag.contains("allowed")).toList();
  }

  private Http etcdPort() throws Exception {
    return Http.at("https://" + target("etcdClientPort").servers()).tls(context(Kind.VALID));
  }

  private void call(String method, String json) throws Exception {
    Await.until(
        method,
        WAIT_MS,
        () -> etcdPort().post("/v3/" + method, json.replace('\'', '"')).statusCode() == 200);
  }

  private List<String> etcdFlags(Port ofPeers) {
    return """
    --name=one
    --data-dir=data
    --listen-client-urls=https://127.0.0.1:%1$d
    --advertise-client-urls=https://127.0.0.1:%1$d
    --listen-peer-urls=https://127.0.0.1:%2$d
    --initial-advertise-peer-urls=https://127.0.0.1:%2$d
    --initial-cluster=one=https://127.0.0.1:%2$d
    --listen-metrics-urls=https://127.0.0.1:%3$d
    --cert-file=server.pem
    --key-file=server.pem
    --trusted-ca-file=ca.pem
    --client-cert-auth
    --client-cert-allowed-hostname=listed
    --peer-cert-file=server.pem
    --peer-key-file=server.pem
    --peer-trusted-ca-file=ca.pem
    --peer-client-cert-auth
    """
        .formatted(
            port("etcdClientPort", Port.ETCD),
            port("etcdPeerUrls", ofPeers),
            port("etcdMetricsPort", Port.ADMIN))
        .lines()
        .toList();
  }

  private ChildProcess start(Command server) throws Exception {
    ChildProcess process =
        processes.start(server.in(dir).withoutVariables("(?i).*_proxy|ETCD_.*|CONCLAVE_.*"));
    for (Client client : clients(Kind.VALID)) {
      Await.until(
          client + " is served", WAIT_MS, () -> !process.alive() || client.visit().isServed());
    }
    assertThat(process.alive()).as(process::log).isTrue();
    return process;
  }

  private Target target(String name) throws Exception {
    int port = listeners.stream().filter(each -> each.name().equals(name)).findAny().get().port();
    return Target.of(
        "127.0.0.1:" + port, ClientOptions.defaults().withTls(TlsOptions.of(context(Kind.VALID))));
  }

  private void checkOtherKinds(boolean hasLists) throws Exception {
    assertRefused(clientsWithExpiredSessions());
    assertRefused(clients(Kind.EXPIRED, Kind.EXPIRED_INTERMEDIATE, Kind.ANOTHER_CA, Kind.NONE));
    assertThat(clients(Kind.VALID, Kind.NO_SUBJECT)).allMatch(CertificateKindsTest::resumesTwice);
    if (hasLists) {
      assertRefused(clients(Kind.NOT_LISTED));
    } else {
      assertThat(clients(Kind.NOT_LISTED)).allMatch(CertificateKindsTest::resumesTwice);
    }
  }

  /** A refusal after the handshake leaves a session, which the second visit may resume. */
  private static void assertRefused(List<Client> clients) {
    assertThat(clients).noneMatch(client -> client.visit().isServed() || client.visit().isServed());
  }

  private void checkReport(Target admin, boolean refusesUnlisted) {
    SecurityReport report = SecurityReport.ask(admin, WAIT_MS);
    List<SecurityFinding> ports =
        report.findings().stream().filter(each -> !each.port().isEmpty()).toList();
    assertThat(ports)
        .map(SecurityFinding::port)
        .containsExactlyInAnyOrderElementsOf(listeners.stream().map(Listener::name).toList());
    assertThat(ports)
        .map(SecurityFinding::text)
        .allMatch(text -> text.startsWith("nothing") && text.contains("listed") == refusesUnlisted);
    assertThat(report.level())
        .as(report.text())
        .isEqualTo(refusesUnlisted ? PortFinding.Level.WARNING : PortFinding.Level.EXPOSED);
  }

  /** Begins again with longer lives if the machine is too slow for the visits. */
  private List<Client> clientsWithExpiredSessions() throws Exception {
    for (int lifeS = 8; ; lifeS *= 2) {
      Instant expiry = Instant.now().plusSeconds(lifeS).truncatedTo(ChronoUnit.SECONDS);
      issuer.issue(file(Kind.EXPIRED), "CN=ann", expiry, "dns:listed");
      issuer
          .intermediate("CN=branch", expiry)
          .issue(file(Kind.EXPIRED_INTERMEDIATE), "CN=bob", FAR_FUTURE, "dns:listed");
      List<Client> clients = clients(Kind.EXPIRED, Kind.EXPIRED_INTERMEDIATE);
      List<Client> notResuming = clients.stream().filter(client -> !resumesTwice(client)).toList();
      if (Instant.now().isBefore(expiry)) {
        assertThat(notResuming).as("clients that don't resume").isEmpty();
        Await.until("the expiry", 2_000 * lifeS, () -> Instant.now().isAfter(expiry.plusMillis(1)));
        return clients;
      }
    }
  }

  /** In TLS 1.3, each resumption renews the ticket. */
  private static boolean resumesTwice(Client client) {
    Visit created = client.visit();
    return created.isServed() && client.visit().equals(created) && client.visit().equals(created);
  }

  private List<Client> clients(Kind... kinds) throws Exception {
    List<Client> clients = new ArrayList<>();
    for (Kind kind : kinds) {
      for (String protocol : protocols) {
        SSLContext context = context(kind);
        listeners.forEach(listener -> clients.add(new Client(kind, listener, protocol, context)));
      }
    }
    return clients;
  }

  private SSLContext context(Kind kind) throws Exception {
    return CommandTls.context(store(authority), store(file(kind)));
  }

  private static ServerConfig.Store store(Path file) {
    return new ServerConfig.Store(file, null, null, null, String.valueOf(file));
  }
}
