package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.client.ConclaveClient;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.FreePorts;
import conclave.protocol.CreateMode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The ensemble of docs/operate/security.md: three servers, and the applications kafka and solr. */
@Tag("full")
@Timeout(600)
class SecuredEnsembleTest {
  private static final String CERTIFICATES = "certificates.md";

  /** The reviewed list of what needs no credentials. */
  private static final Set<String> FOR_ALL =
      Set.of("http /live", "http /ready", "https /live", "https /ready");

  /**
   * The reviewed list of what any application may do. None of it shows or changes another's data.
   */
  private static final Set<String> FOR_APPLICATIONS =
      names(
          "op SYNC, op GET_EPHEMERALS, op WHO_AM_I, op CLOSE_SESSION",
          "etcd cluster/member/list, etcd maintenance/status, etcd maintenance/alarm",
          "etcd auth/status, etcd lease/grant",
          "etcd /version, etcd /metrics, etcd /health, etcd /livez, etcd /readyz",
          "word srvr, word mntr, word ruok, word isro, word ensm, word ftfl, word secu");

  private static ManualEnsemble ensemble;
  private static String advice = "";

  private static Set<String> names(String... lines) {
    return Stream.of(lines)
        .flatMap(line -> Stream.of(line.split(", ")))
        .collect(Collectors.toSet());
  }

  @BeforeAll
  static void followTheManual(@TempDir Path home) throws Exception {
    ensemble = new ManualEnsemble(home);
    for (String line : ManualEnsemble.creation()) {
      String output = ensemble.follow(line);
      advice = line.contains("client kafka") ? output : advice;
      if (line.contains("--security")) {
        assertThat(output).endsWith("No data is exposed.\n");
      }
    }
    Files.writeString(
        home.resolve("none.profile"), "server=127.0.0.2:1\ncacert=kafka/members-ca.pem\n");
  }

  @AfterAll
  static void stop() {
    ensemble.close();
  }

  private static ConclaveClient connect(String profile) throws Exception {
    return ensemble.target(profile).connect().join();
  }

  private static void restoreKafkasData() throws Exception {
    Target kafka = ensemble.target("kafka/client.profile");
    try (ConclaveClient client = kafka.connect().join()) {
      client.blocking().ensurePath(AccessTable.PATH);
    }
    byte[] grant = ("{\"TTL\":600,\"ID\":" + AccessTable.LEASE + "}").getBytes(UTF_8);
    kafka.etcdPorts().get(0).post("/v3/lease/grant", Map.of(), grant, 20_000).close();
    KeyClient.of(kafka).put(AccessTable.KEY.getBytes(UTF_8), new byte[1], AccessTable.LEASE);
  }

  private static List<String> adminCommands() throws Exception {
    URI url = URI.create("https://127.0.0.2:" + ensemble.adminPort);
    try (var list = ensemble.target("admin.profile").endpoint(url).get("/commands", 20_000)) {
      return Pattern.compile("/commands/(\\w+)")
          .matcher(new String(list.body().readAllBytes(), UTF_8))
          .results()
          .map(link -> link.group(1))
          .toList();
    }
  }

  private static Map<String, Callable<Boolean>> entries(String profile, boolean hasMadeUpPassword)
      throws Exception {
    List<String> commands = adminCommands();
    assertThat(commands).contains("snapshot", "restore", "dump");
    return new AccessTable(ensemble, ensemble.target(profile), hasMadeUpPassword).entries(commands);
  }

  private static Set<String> admitted(String profile, boolean hasMadeUpPassword) throws Exception {
    restoreKafkasData();
    Set<String> admitted = new TreeSet<>();
    for (var entry : entries(profile, hasMadeUpPassword).entrySet()) {
      if (entry.getValue().call()) {
        admitted.add(entry.getKey());
      }
    }
    return admitted;
  }

  @Test
  @Tag("slow")
  void withoutACertificateOnlyTheProbesAnswer() throws Exception {
    assertThat(admitted("none.profile", false)).containsExactlyInAnyOrderElementsOf(FOR_ALL);
    assertThat(admitted("none.profile", true)).containsExactlyInAnyOrderElementsOf(FOR_ALL);
  }

  @Test
  void anotherApplicationReachesNothingOfKafkas() throws Exception {
    Set<String> allowed = new TreeSet<>(FOR_ALL);
    allowed.addAll(FOR_APPLICATIONS);
    assertThat(admitted("solr/client.profile", false)).containsExactlyInAnyOrderElementsOf(allowed);
    assertThat(admitted("solr/client.profile", true)).isSubsetOf(allowed);
    assertThat(ensemble.auditLines())
        .anyMatch(
            line -> line.matches(".*CN=solr.*operation=setData\tznode=/kafka/open\tresult=failure"))
        .anyMatch(
            line -> line.matches(".*user=solr\tip=.*operation=put\tkey=kafka/key\tresult=failure"));
  }

  @Test
  @Tag("slow")
  void theAdministratorIsAdmittedAndEachChangeIsLogged() throws Exception {
    Set<String> changes =
        names(
            "op CREATE, op CREATE2, op CREATE_CONTAINER, op CREATE_TTL, op CREATE_IF_NOT_EXISTS, op DELETE",
            "op TRY_REMOVE, op REMOVE_RECURSIVE, op SET_DATA, op SET_ACL, op MULTI, op RECONFIG");
    Pattern otherChange =
        Pattern.compile(
            "etcd (kv/(put|deleterange|txn|compaction)|.*lease/(grant|revoke)|lock/.*|conclave/import"
                + "|election/(campaign|proclaim|resign)|cluster/member/(?!list).*"
                + "|maintenance/(snapshot|transfer-leadership)|auth/(en|dis)able|auth/(user|role)/(?!get|list).*)"
                + "|https /commands/(snapshot|restore|.*reset|set_trace_mask)");
    Set<String> refused = new TreeSet<>();
    for (var entry : entries("admin.profile", false).entrySet()) {
      boolean isChange =
          changes.contains(entry.getKey()) || otherChange.matcher(entry.getKey()).matches();
      if (isChange) {
        restoreKafkasData();
      }
      long before = administratorsLines();
      if (!entry.getValue().call()) {
        refused.add(entry.getKey());
      }
      if (isChange) {
        Await.until(entry.getKey() + " is logged", 20_000, () -> administratorsLines() > before);
      }
    }
    // Plain HTTP carries no certificate, and most words aren't enabled.
    refused.removeIf(name -> name.startsWith("http /commands"));
    refused.removeIf(name -> name.startsWith("word ") && !FOR_APPLICATIONS.contains(name));
    assertThat(refused)
        .containsExactly(
            "election port", "etcd auth/authenticate", "etcd auth/disable", "quorum port");
  }

  private static long administratorsLines() {
    return ensemble.auditLines().stream()
        .filter(
            line -> line.matches(".*user=(root|[^\t]*CN=admin[^\t]*)\tip=127\\.0\\.0\\.\\d\t.*"))
        .count();
  }

  /** Returns the line of the command's advice that begins with a text. */
  private static String advised(String beginning) {
    return advice
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith(beginning))
        .findFirst()
        .orElseThrow();
  }

  private static String output(String... command) throws Exception {
    ChildProcess process = ensemble.start(List.of(command));
    assertThat(process.awaitEnd()).as(process::log).isZero();
    return process.log();
  }

  @Test
  void theLinesForOtherClientsWork() throws Exception {
    String servers = advised("ZooKeeper's Java client").replaceAll(".* |:$", "");
    ZKClientConfig config =
        new ZKClientConfig(Path.of(advised("new ZKClientConfig").split("\"")[1]));
    try (ZooKeeper java = new ZooKeeper(servers, 30_000, event -> {}, config)) {
      // Another test may have removed a listed member, and a failed attempt fails waiting requests.
      Await.until("it is connected", 60_000, () -> java.getState().isConnected());
      java.create(
          "/java",
          "from Java".getBytes(UTF_8),
          ZooDefs.Ids.OPEN_ACL_UNSAFE,
          org.apache.zookeeper.CreateMode.PERSISTENT);
    }
    String script =
        "from kazoo.client import KazooClient\nzk = %s\nzk.start(60)\nzk.ensure_path('/a/b')\nprint(zk.get('/java')[0])\nzk.stop()";
    assertThat(output(KazooTest.PYTHON, "-c", script.formatted(advised("KazooClient"))))
        .contains("from Java");
    restoreKafkasData();
    assertThat(
            output(
                "sh",
                "-c",
                advised("etcdctl --endpoints") + " --command-timeout=60s --dial-timeout=60s"))
        .contains(AccessTable.KEY);
  }

  @Test
  @Tag("slow")
  void aWithdrawalEndsTheAccessOfOpenSessions() throws Exception {
    ensemble.run(0, "conclave cert client old --path /apps/old --prefix old/");
    Target old = ensemble.target("old/client.profile");
    try (ConclaveClient client = old.connect().join()) {
      client.blocking().create("/apps/old/data", new byte[1], CreateMode.PERSISTENT);
      KeyClient.of(old).put("old/a".getBytes(UTF_8), new byte[1], 0);

      ensemble.run(0, "conclave cert client new --path /apps/old");
      ensemble.run(0, "conclave cert revoke old");

      assertThat(client.getData("/apps/old/data").handle((outcome, failure) -> failure).join())
          .isNotNull();
      ensemble.run(3, "conclave key get --profile old/client.profile old/a");
      ensemble.run(0, "conclave get --profile new/client.profile /apps/old/data");
      assertThat(ensemble.run(2, "conclave cert client old --path /apps/old"))
          .contains("another name");
    }
  }

  @Test
  @Tag("slow")
  void theConsoleServesTheSuperUserAndNoOtherVisitor() throws Exception {
    restoreKafkasData();
    int port = FreePorts.next();
    try (ChildProcess console =
        ensemble.start(
            "conclave console --profile admin.profile --from 127.0.0.2/data --port %d --etcd https://127.0.0.2:%d"
                .formatted(port, ensemble.etcdPort))) {
      Await.until("it listens", 60_000, () -> console.log().contains("Ctrl-C"));
      String password = Files.readString(ensemble.home.resolve("admin/password")).strip();
      for (String page :
          List.of("znodes" + AccessTable.PATH, "history" + AccessTable.PATH, "clients")) {
        assertThat(
                List.of(
                    status(port, page, "super:" + password),
                    status(port, page, "super:made-up"),
                    status(port, page, "")))
            .as(page)
            .containsExactly("200", "401", "401");
      }
      String key = "key?key=" + AccessTable.KEY;
      assertThat(status(port, key, "super:" + password)).isEqualTo("200");
      assertThat(status(port, key, "super:made-up")).isEqualTo("401");
      assertThat(status(port, key, "")).isEqualTo("401");
    }
  }

  private static String status(int port, String page, String login) throws Exception {
    String url = "http://127.0.0.1:" + port + "/api/v1/" + page;
    List<String> curl =
        new ArrayList<>(List.of("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", url));
    if (!login.isEmpty()) {
      curl.addAll(List.of("-u", login));
    }
    return output(curl.toArray(String[]::new));
  }

  @Test
  @Tag("slow")
  void aBackupUndoesADeletion() throws Exception {
    ensemble.follow(ManualEnsemble.line(CERTIFICATES, "cert member --backup"));
    String follow =
        ManualEnsemble.line(CERTIFICATES, "backup follow").replace("/mnt/backup", "repository");
    try (ChildProcess backup = ensemble.start(follow);
        ConclaveClient solr = connect("solr/client.profile")) {
      awaitInRepository(backup, "/solr");
      solr.blocking().create("/solr/lost", "kept".getBytes(UTF_8), CreateMode.PERSISTENT);
      String zxid =
          "0x" + Long.toHexString(solr.blocking().exists("/solr/lost").orElseThrow().czxid());
      awaitInRepository(backup, "/solr/lost");
      solr.blocking().delete("/solr/lost");
      ensemble.run(
          0,
          "conclave undo /solr/lost --yes --from repository --profile admin.profile --to " + zxid);
      solr.blocking().sync("/");
      assertThat(solr.blocking().getData("/solr/lost").data()).asString(UTF_8).isEqualTo("kept");
    }
  }

  private static void awaitInRepository(ChildProcess backup, String path) throws Exception {
    Await.until(
        "the repository has " + path,
        120_000,
        () -> {
          assertThat(backup.alive()).as(backup::log).isTrue();
          return ensemble.start("conclave get --from repository " + path).awaitEnd() == 0;
        });
  }

  @Test
  @Tag("slow")
  void aFailoverControllerWorksInItsApplicationsSubtree() throws Exception {
    ensemble.writeFailoverFile(FreePorts.next());
    try (ChildProcess controller =
        ensemble.start(
            "conclave failover --profile solr/client.profile --node one failover.yaml")) {
      Await.until("it is active", 60_000, () -> controller.log().contains("one is active"));
      assertThat(controller.stop()).isZero();
    }
  }

  @Test
  @Tag("slow")
  void aMemberIsReplaced() throws Exception {
    for (String text : List.of("cert member zk4", "server zk4")) {
      ensemble.follow(ManualEnsemble.line("members.md", text));
    }
    assertThat(ensemble.run(0, ManualEnsemble.line("members.md", "member replace --profile")))
        .contains("[2, 3, 4]");
    ensemble.servers.remove(ManualEnsemble.host(1)).stop();
    // The profile still names the removed member, and not its successor.
    assertThat(ensemble.run(3, "conclave status --security --profile admin.profile"))
        .contains(ManualEnsemble.host(4) + ":" + ensemble.etcdPort);
    // The folder still works after the server has rewritten its zoo.cfg.
    ChildProcess fourth = ensemble.servers.get(ManualEnsemble.host(4));
    fourth.stop();
    fourth.startAgain();
    ensemble.awaitServers();
    assertThat(ensemble.run(0, "conclave member list --profile admin.profile"))
        .doesNotContain("down");
  }

  @Test
  @Tag("slow")
  void certificatesAreRenewedUnderLoad() throws Exception {
    List<ConclaveClient> clients = new ArrayList<>();
    AtomicBoolean hasEnded = new AtomicBoolean();
    Target kafka = ensemble.target("kafka/client.profile");
    for (String host : ensemble.servers.keySet()) {
      clients.add(
          kafka
              .at(host + ":" + ensemble.clientPort)
              .with(each -> each.withRenewSession(false))
              .connect()
              .join());
    }
    CompletableFuture<Integer> writes =
        CompletableFuture.supplyAsync(() -> {
          int count = 0;
          for (; !hasEnded.get(); count++) {
            clients.get(count % clients.size()).blocking().setData("/kafka", new byte[100]);
          }
          return count;
        });
    List<X509Certificate> old = served(kafka);

    ensemble.run(0, "conclave cert renew --all");
    Target renewed = ensemble.target("kafka/client.profile");
    Await.until(
        "all members have new certificates",
        60_000,
        () -> served(renewed).stream().noneMatch(old::contains));
    // New connections between the members use the new certificates.
    ensemble.run(0, "conclave member lead --profile admin.profile 2");
    ensemble.run(0, "conclave member lead --profile admin.profile 3");

    hasEnded.set(true);
    assertThat(writes.join()).isGreaterThan(100);
    clients.forEach(ConclaveClient::close);
  }

  private static List<X509Certificate> served(Target client) throws Exception {
    List<X509Certificate> certificates = new ArrayList<>();
    for (String host : ensemble.servers.keySet()) {
      try (SSLSocket socket =
          (SSLSocket)
              client
                  .options()
                  .tls()
                  .context()
                  .getSocketFactory()
                  .createSocket(host, ensemble.clientPort)) {
        socket.startHandshake();
        certificates.add((X509Certificate) socket.getSession().getPeerCertificates()[0]);
        socket.getSession().invalidate();
      }
    }
    return certificates;
  }
}
