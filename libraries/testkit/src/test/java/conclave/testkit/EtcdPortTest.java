package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Command;
import conclave.harness.Etcdctl;
import conclave.harness.Http;
import conclave.server.ConclaveServer;
import conclave.storage.RealDisk;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The port for clients of etcd, with etcd's own command. */
@Timeout(300)
class EtcdPortTest {

  private static String etcdctl(ConclaveServer server, String... arguments) {
    return etcdctl("http://127.0.0.1:" + server.etcdClientPort(), arguments);
  }

  private static String etcdctl(String endpoint, String... arguments) {
    return Command.of("etcdctl", "--endpoints=" + endpoint, "--command-timeout=60s", arguments)
        .withoutVariables("ETCDCTL_.*")
        .variable("ETCDCTL_API", 3)
        .runMerged()
        .out()
        .strip();
  }

  private static String get(ConclaveServer server, String key) throws Exception {
    return etcdctl(server, "get", "--print-value-only", key);
  }

  @Test
  @Tag("full")
  void keysSurviveARestart() throws Exception {
    Etcdctl.assertInstalled();
    try (TestServer server = TestServer.start("etcdClientPort=0")) {
      assertThat(etcdctl(server.server(), "put", "a", "1")).isEqualTo("OK");
      assertThat(etcdctl(server.server(), "member", "list"))
          .endsWith(", http://127.0.0.1:" + server.server().etcdClientPort() + ", false");
      server.restart();
      assertThat(get(server.server(), "a")).isEqualTo("1");
    }
  }

  @Test
  @Tag("full")
  void allMembersHaveTheKeysAfterTheLeaderHasStopped() throws Exception {
    Etcdctl.assertInstalled();
    try (TestEnsemble ensemble = TestEnsemble.start(3, "etcdClientPort=0")) {
      long leader = ensemble.leader();
      List<Long> others = ensemble.followers();
      assertThat(etcdctl(ensemble.server(others.get(0)), "put", "a", "1")).isEqualTo("OK");
      assertThat(get(ensemble.server(leader), "a")).isEqualTo("1");
      assertThat(get(ensemble.server(others.get(1)), "a")).isEqualTo("1");
      ensemble.stopMember(leader);
      assertThat(ensemble.leader()).isNotEqualTo(leader);
      ensemble.awaitServing();
      assertThat(etcdctl(ensemble.server(others.get(1)), "put", "b", "2")).isEqualTo("OK");
      assertThat(get(ensemble.server(others.get(0)), "a")).isEqualTo("1");
      assertThat(get(ensemble.server(others.get(0)), "b")).isEqualTo("2");
    }
  }

  @Test
  @Tag("full")
  void moveLeaderMakesAFollowerTheLeader() throws Exception {
    Etcdctl.assertInstalled();
    try (TestEnsemble ensemble = TestEnsemble.start(3, 1, "etcdClientPort=0")) {
      ConclaveServer first = ensemble.server(ensemble.leader());
      long former = ensemble.leader();
      long successor = former % 3 + 1;
      assertThat(etcdctl(first, "put", "a", "1")).isEqualTo("OK");
      assertThat(etcdctl(first, "move-leader", "4")).contains("bad leader transferee");
      assertThat(etcdctl(first, "move-leader", "9")).contains("bad leader transferee");
      assertThat(etcdctl(first, "move-leader", "" + former)).contains("Leadership transferred");

      assertThat(etcdctl(first, "move-leader", "" + successor)).contains("Leadership transferred");
      assertThat(ensemble.leader()).isEqualTo(successor);
      assertThat(get(first, "a")).isEqualTo("1");

      ensemble.awaitServing();
      ensemble.stopMember(former);
      ConclaveServer second = ensemble.server(successor);
      assertThat(etcdctl(second, "put", "b", "2")).isEqualTo("OK");
      assertThat(etcdctl(second, "move-leader", "" + former))
          .contains("server " + former + " is not a voter that follows this leader");
      assertThat(ensemble.leader()).isEqualTo(successor);
    }
  }

  @Test
  void settingRestoresTheOldVersionInTheStatus() throws Exception {
    assertThat(statusWith("etcdClientPort=0")).contains("\"version\":\"3.7.0\"");
    assertThat(statusWith("etcdClientPort=0", "etcdStatusVersion=3.5.27"))
        .contains("\"version\":\"3.5.27\"");
  }

  private static String statusWith(String... settings) throws Exception {
    try (TestServer server = TestServer.start(settings)) {
      return Http.at(server.server().etcdClientPort()).post("/v3/maintenance/status", "{}").body();
    }
  }

  /** Patroni demotes its primary at an error that it doesn't retry. */
  @Test
  @Tag("full")
  void writeWaitsForAnElection() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3, "etcdClientPort=0")) {
      long leader = ensemble.leader();
      List<Long> others = ensemble.followers();
      ConclaveServer survivor = ensemble.server(others.get(0));
      assertThat(put(survivor).get()).contains("revision");
      ensemble.stopMember(others.get(1));
      ensemble.stopMember(leader);
      long beganNanos;
      do {
        beganNanos = System.nanoTime();
      } while (!put(survivor).get().contains("no leader"));
      assertThat(System.nanoTime() - beganNanos).isGreaterThan(2_900_000_000L);

      CompletableFuture<String> answer = put(survivor);
      beganNanos = System.nanoTime();
      ensemble.startMember(leader);
      // On a slow machine, the election may come too late.
      if (!answer.get().contains("revision")) {
        assertThat(System.nanoTime() - beganNanos).isGreaterThan(2_900_000_000L);
      }
    }
  }

  private static CompletableFuture<String> put(ConclaveServer server) {
    Http etcd = Http.at(server.etcdClientPort());
    return etcd.sendAsync(
            etcd.request("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}"), BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  /** Clients take their endpoints from the list. */
  @Test
  @Tag("full")
  void memberListLeadsToAllMembers() throws Exception {
    Etcdctl.assertInstalled();
    try (TestEnsemble ensemble = TestEnsemble.start(3, "etcdClientPort=0")) {
      long leader = ensemble.leader();
      assertThat(etcdctl(ensemble.server(leader), "put", "a", "1")).isEqualTo("OK");
      awaitMembers(ensemble);
      String cluster = clusterId(ensemble.server(leader));
      assertThat(etcdctl(ensemble.server(leader), "endpoint", "status", "--cluster").lines())
          .hasSize(3)
          .filteredOn(line -> line.contains(", true, false, "))
          .hasSize(1);
      ensemble.stopMember(leader);
      ensemble.awaitServing();
      ensemble.startMember(leader);
      ensemble.awaitServing();
      awaitMembers(ensemble);
      assertThat(ensemble.members())
          .allSatisfy(id -> assertThat(clusterId(ensemble.server(id))).isEqualTo(cluster));
    }
  }

  /** Each member listens on another port, and advertises it. */
  private static void awaitMembers(TestEnsemble ensemble) throws Exception {
    for (long id : ensemble.members()) {
      String members;
      do {
        members = etcdctl(ensemble.server(id), "member", "list");
      } while (!ensemble.members().stream()
          .map(other -> ", http://127.0.0.1:" + ensemble.server(other).etcdClientPort() + ", ")
          .allMatch(members::contains));
    }
  }

  private static String clusterId(ConclaveServer server) throws Exception {
    String json = etcdctl(server, "member", "list", "--write-out=json");
    return json.replaceAll(".*\"cluster_id\":(\\d+).*", "$1");
  }

  /** etcd#14355: users were lost after a restart. */
  @Test
  @Tag("full")
  void usersAreCheckedOnAllMembersAndSurviveARestart() throws Exception {
    Etcdctl.assertInstalled();
    try (TestEnsemble ensemble = TestEnsemble.start(3, "etcdClientPort=0")) {
      ConclaveServer follower = ensemble.server(ensemble.followers().get(0));
      assertThat(etcdctl(follower, "user", "add", "root:r")).isEqualTo("User root created");
      assertThat(etcdctl(follower, "auth", "enable")).endsWith("Authentication Enabled");
      assertUsersAreChecked(ensemble);
      long leader = ensemble.leader();
      ensemble.stopMember(leader);
      ensemble.startMember(leader);
      ensemble.awaitServing();
      assertUsersAreChecked(ensemble);
      awaitMembers(ensemble);
    }
  }

  private static void assertUsersAreChecked(TestEnsemble ensemble) throws Exception {
    for (long id : ensemble.members()) {
      ConclaveServer server = ensemble.server(id);
      assertThat(etcdctl(server, "put", "a", "1")).endsWith("etcdserver: user name is empty");
      assertThat(etcdctl(server, "--dial-timeout=60s", "--user=root:r", "put", "a", "1"))
          .isEqualTo("OK");
      assertThat(etcdctl(server, "get", "a")).endsWith("etcdserver: user name is empty");
    }
  }

  @Test
  @Tag("full")
  void advertisedUrlIsInTheMemberList() throws Exception {
    Etcdctl.assertInstalled();
    String url = "https://etcd.example.com:443";
    try (TestServer server =
        TestServer.start("etcdClientPort=0", "etcdAdvertisedClientUrl=" + url)) {
      assertThat(etcdctl(server.server(), "member", "list")).endsWith(", " + url + ", false");
    }
  }

  @Test
  @Tag("full")
  void clientsWithACertificateAreServedByTls(@TempDir Path directory) throws Exception {
    Etcdctl.assertInstalled();
    Path key = directory.resolve("key.pem");
    Path certificate = directory.resolve("certificate.pem");
    String command =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2"
            + " -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout %s -out %s";
    Command.of(List.of(command.formatted(key, certificate).split(" "))).run().orFail();
    Path both = directory.resolve("both.pem");
    Files.writeString(both, Files.readString(key) + Files.readString(certificate));
    try (TestServer server =
        TestServer.start(
            "etcdClientPort=0",
            "sslEtcd=true",
            "ssl.keyStore.location=" + both,
            "ssl.trustStore.location=" + certificate)) {
      String url = "https://127.0.0.1:" + server.server().etcdClientPort();
      String trust = "--cacert=" + certificate;
      assertThat(etcdctl(url, trust, "--cert=" + certificate, "--key=" + key, "put", "a", "1"))
          .isEqualTo("OK");
      assertThat(etcdctl(url, trust, "--command-timeout=2s", "put", "a", "1")).contains("Error: ");
      assertThat(etcdctl(server.server(), "--command-timeout=2s", "put", "a", "1"))
          .contains("Error: ");
    }
  }

  @Test
  @Tag("full")
  void quotaAppliesToAllMembers() throws Exception {
    Etcdctl.assertInstalled();
    String value = "x".repeat(100_000);
    try (TestEnsemble ensemble =
        TestEnsemble.start(3, "etcdClientPort=0", "etcdQuotaBackendBytes=350000")) {
      ConclaveServer leader = ensemble.server(ensemble.leader());
      ConclaveServer follower = ensemble.server(ensemble.followers().get(0));
      for (String key : List.of("a", "b", "c")) {
        assertThat(etcdctl(follower, "put", key, value)).isEqualTo("OK");
      }
      String full = "etcdserver: mvcc: database space exceeded";
      assertThat(etcdctl(follower, "put", "d", value)).endsWith(full);
      assertThat(etcdctl(leader, "alarm", "list")).endsWith(" alarm:NOSPACE");
      assertThat(etcdctl(leader, "put", "a", "1")).endsWith(full);
      assertThat(etcdctl(leader, "del", "a")).isEqualTo("1");
      assertThat(etcdctl(follower, "alarm", "disarm")).endsWith(" alarm:NOSPACE");
      assertThat(etcdctl(leader, "put", "d", value)).isEqualTo("OK");
      for (int i = 0; i < 20; i++) {
        assertThat(etcdctl(follower, "put", "d", value))
            .as("the history makes room")
            .isEqualTo("OK");
      }
    }
  }

  @Test
  void portInUseStopsTheStart(@TempDir Path directory) throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Path file = directory.resolve("zoo.cfg");
      Files.write(
          file,
          List.of(
              "dataDir=" + directory.resolve("data"),
              "clientPort=0",
              "clientPortAddress=127.0.0.1",
              "admin.enableServer=false",
              "etcdClientPort=" + taken.getLocalPort()));

      assertThatThrownBy(() -> TestServer.start(file, (code, what, cause) -> {}, new RealDisk()))
          .isInstanceOf(BindException.class)
          .hasMessageContaining("127.0.0.1:" + taken.getLocalPort() + " (etcdClientPort): ");
    }
  }
}
