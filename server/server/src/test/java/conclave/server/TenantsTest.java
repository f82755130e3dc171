package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of each client address. */
@Tag("full")
class TenantsTest {
  private static final String HAS_WAITED = "\"quota_ms\" : [1-9]";
  private static final String GREEDY = "127.0.0.2";
  private static final int BYTES = 100_000;

  @TempDir Path dir;
  private ConclaveServer server;

  @BeforeEach
  void start() throws Exception {
    server =
        Servers.start(
            dir,
            "nio.numSelectorThreads=2",
            "admin.enableServer=true",
            "admin.serverPort=0",
            "admin.serverAddress=127.0.0.1",
            "metricsProvider.className="
                + "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
            "metricsProvider.httpHost=127.0.0.1",
            "metricsProvider.httpPort=0");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private RawClient greedy() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Socket socket = new Socket(loopback, server.clientPort(), InetAddress.getByName(GREEDY), 0);
    socket.setTcpNoDelay(true);
    return RawClient.on(socket).withSession();
  }

  static String get(int port, String path) throws Exception {
    return Http.at(port).get(path).body();
  }

  private static int set(RawClient client, int bytes) throws IOException {
    return client
        .request(
            1,
            OpCode.SET_DATA.code(),
            writer -> {
              writer.writeString("/");
              writer.writeBuffer(new byte[bytes]);
              writer.writeInt(-1);
            })
        .error();
  }

  private static int watch(RawClient client, String path) throws IOException {
    return client
        .request(
            2,
            OpCode.EXISTS.code(),
            writer -> {
              writer.writeString(path);
              writer.writeBool(true);
            })
        .error();
  }

  @Test
  void useIsShownByClientAddress() throws Exception {
    try (RawClient calm = RawClient.connect(server.clientPort());
        RawClient one = greedy();
        RawClient another = greedy()) {
      watch(calm, "/a");
      watch(one, "/a");
      watch(another, "/b");
      assertThat(set(one, BYTES)).isZero();

      String answer = get(server.adminPort(), "/commands/tenants");

      assertThat(answer.indexOf(GREEDY)).isPositive().isLessThan(answer.indexOf("127.0.0.1"));
      assertThat(answer.replaceAll("\\s", ""))
          .containsPattern(
              "\"tenant\":\"127.0.0.2\",\"operations\":5,\"received_bytes\":100\\d{3},"
                  + "\"sent_bytes\":\\d{3},\"waited_ms\":0,\"quota_ms\":0,\"connections\":2,\"sessions\":2,"
                  + "\"watches\":2,\"ephemerals\":0}");
      List<String> metrics = get(server.metricsPort(), "/metrics").lines().toList();
      assertThat(metrics)
          .contains(
              "tenant_operations{tenant=\"127.0.0.2\"} 5.0",
              "tenant_sessions{tenant=\"127.0.0.1\"} 1.0",
              "tenant_watches{tenant=\"other\"} 0.0");
    }
  }

  private static int create(RawClient client, String path, String data) throws IOException {
    return create(client, path, data, CreateMode.PERSISTENT);
  }

  private static int create(RawClient client, String path, String data, CreateMode mode)
      throws IOException {
    return client
        .request(
            3,
            OpCode.CREATE.code(),
            writer -> {
              writer.writeString(path);
              writer.writeBuffer(data.getBytes(StandardCharsets.UTF_8));
              Acl.writeList(writer, Acl.OPEN);
              writer.writeInt(mode.flag());
            })
        .error();
  }

  private static void limit(RawClient client, String name, String limits) throws IOException {
    String parent = "/zookeeper/quota/zookeeper";
    for (String path : List.of(parent, parent + "/clients", parent + "/clients/" + name)) {
      create(client, path, "");
    }
    assertThat(create(client, parent + "/clients/" + name + "/zookeeper_limits", limits)).isZero();
  }

  @Test
  void quotasOfClientsApplyWithoutARestart() throws Exception {
    try (RawClient calm = RawClient.connect(server.clientPort());
        RawClient greedy = greedy()) {
      limit(calm, "ip:" + GREEDY, "operationsPerSecond=20,sessions=2,watches=3");
      awaitInTenants("\"ip:127.0.0.2\"");

      for (int i = 0; i < 3; i++) {
        assertThat(watch(greedy, "/w" + i)).isEqualTo(ErrorCode.NO_NODE.code());
      }
      assertThat(watch(greedy, "/w3")).isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
      assertThat(watch(calm, "/w3")).isEqualTo(ErrorCode.NO_NODE.code());

      try (RawClient second = greedy()) {
        assertThatThrownBy(this::greedy).isInstanceOf(IOException.class);
        assertThat(set(second, 0)).isZero();
      }

      long beganNanos = System.nanoTime();
      for (int i = 0; i < 60; i++) {
        assertThat(set(greedy, 0)).isZero();
      }
      assertThat(System.nanoTime() - beganNanos).isGreaterThan(1_500_000_000L);
    }
  }

  @Test
  void aLimitedClientRemovesItsLimitWithoutWaiting() throws Exception {
    String limits = "/zookeeper/quota/zookeeper/clients/ip:" + GREEDY + "/zookeeper_limits";
    try (RawClient calm = RawClient.connect(server.clientPort());
        RawClient greedy = greedy();
        RawClient operator = greedy()) {
      limit(calm, "ip:" + GREEDY, "bytesPerSecond=1");
      awaitInTenants("\"ip:127.0.0.2\"");
      assertThat(set(greedy, 0)).isZero();

      assertThat(delete(operator, limits)).isZero();

      assertThat(get(server.adminPort(), "/commands/tenants")).doesNotContainPattern(HAS_WAITED);
    }
  }

  @Test
  void requestsForLimitsAreNoWayAroundTheRate() throws Exception {
    try (RawClient calm = RawClient.connect(server.clientPort());
        RawClient greedy = greedy()) {
      limit(calm, "ip:" + GREEDY, "operationsPerSecond=200");
      awaitInTenants("\"ip:127.0.0.2\"");

      for (int i = 0; i < 400; i++) {
        greedy.ok(new Request.GetAcl("/"));
      }

      assertThat(get(server.adminPort(), "/commands/tenants")).containsPattern(HAS_WAITED);
    }
  }

  private void awaitInTenants(String text) {
    Awaitility.await()
        .until(() ->
            get(server.adminPort(), "/commands/tenants").replaceAll("\\s", "").contains(text));
  }

  private static int delete(RawClient client, String path) throws IOException {
    return client
        .request(
            4,
            OpCode.DELETE.code(),
            writer -> {
              writer.writeString(path);
              writer.writeInt(-1);
            })
        .error();
  }

  @Test
  void sessionsOfATenantShareItsQuotaOfEphemerals() throws Exception {
    int refused = ErrorCode.BAD_ARGUMENTS.code();
    try (RawClient calm = RawClient.connect(server.clientPort())) {
      assertThat(create(calm, "/calm", "", CreateMode.EPHEMERAL)).isZero();
      awaitInTenants("\"ephemerals\":1");
      limit(calm, "ip:" + GREEDY, "ephemerals=2");
      try (RawClient one = greedy();
          RawClient another = greedy()) {
        Awaitility.await()
            .until(() ->
                get(server.metricsPort(), "/metrics")
                    .contains("tenant_sessions{tenant=\"ip:127.0.0.2\"} 2.0"));
        assertThat(create(one, "/a", "", CreateMode.EPHEMERAL)).isZero();
        assertThat(create(another, "/a", "", CreateMode.EPHEMERAL))
            .isEqualTo(ErrorCode.NODE_EXISTS.code());
        for (int i = 0; i < 10; i++) {
          assertThat(create(one, "/lock", "", CreateMode.EPHEMERAL)).isZero();
          assertThat(create(another, "/b", "", CreateMode.EPHEMERAL)).isEqualTo(refused);
          assertThat(delete(one, "/lock")).isZero();
        }
        assertThat(create(another, "/b", "", CreateMode.EPHEMERAL)).isZero();
        assertThat(create(another, "/persistent", "")).isZero();
        assertThat(create(calm, "/c", "", CreateMode.EPHEMERAL)).isZero();

        assertThat(delete(calm, "/a")).isZero();
        Awaitility.await().until(() -> create(another, "/d", "", CreateMode.EPHEMERAL) == 0);
      }
    }
  }

  @Test
  void ephemeralsOfARenewedSessionCountAgain() throws Exception {
    long sessionId;
    try (RawClient first = RawClient.connect(server.clientPort())) {
      sessionId = first.sessionId();
      assertThat(create(first, "/a", "", CreateMode.EPHEMERAL)).isZero();
      awaitInTenants("\"ephemerals\":1");
    }
    awaitInTenants("\"ephemerals\":0");
    try (RawClient second = RawClient.open(server.clientPort()).withSession(sessionId)) {
      assertThat(second.sessionId()).isEqualTo(sessionId);
      awaitInTenants("\"ephemerals\":1");
    }
  }

  @Test
  void tenantWithFewWatchesSetsMoreWhenAnotherHasUsedUpTheMemory() throws Exception {
    server.close();
    server = Servers.start(dir, "maxWatchBytes=100000");
    try (RawClient calm = RawClient.connect(server.clientPort());
        RawClient greedy = greedy()) {
      int watches = 0;
      while (watches < 1000 && watch(greedy, "/w" + watches) != ErrorCode.BAD_ARGUMENTS.code()) {
        watches++;
      }
      assertThat(watches).isBetween(400, 450);
      assertThat(watch(calm, "/calm")).isEqualTo(ErrorCode.NO_NODE.code());
    }
  }

  @Test
  void smallSubtreeGrowsWhenAnotherHasUsedUpTheMemory() throws Exception {
    server.close();
    server = Servers.start(dir, "maxTreeBytes=100000");
    try (RawClient client = greedy()) {
      create(client, "/large", "");
      int znodes = 0;
      while (znodes < 1000 && create(client, "/large/" + znodes, "x".repeat(1000)) == 0) {
        znodes++;
      }
      assertThat(znodes).isBetween(85, 95);
      assertThat(create(client, "/small", "")).isZero();
      assertThat(create(client, "/small/leader", "x".repeat(500))).isZero();
    }
  }

  @Test
  void abandonedSessionsOfOneTenantDoNotKeepAnotherFromConnecting() throws Exception {
    server.close();
    server =
        Servers.start(
            dir,
            "maxSessions=200",
            "maxClientCnxns=0",
            "minSessionTimeout=600000",
            "maxSessionTimeout=600000");
    for (int i = 0; i < 200; i++) {
      greedy().close();
    }
    assertThatThrownBy(this::greedy).isInstanceOf(IOException.class);
    try (RawClient calm = RawClient.connect(server.clientPort())) {
      assertThat(set(calm, 0)).isZero();
    }
  }

  @Test
  void znodesAreShownBySubtree() throws Exception {
    try (RawClient client = greedy()) {
      for (int i = 0; i < 30; i++) {
        create(client, "/app" + i, "x".repeat(100 * i));
      }
      create(client, "/app0/large", "x".repeat(BYTES));

      assertThat(get(server.adminPort(), "/commands/tenants").replaceAll("\\s", ""))
          .containsPattern(
              "\"subtrees\":\\[\\{\"path\":\"/app0\",\"znodes\":2,\"bytes\":100\\d{3}},"
                  + "\\{\"path\":\"/app29\"");
      assertThat(get(server.metricsPort(), "/metrics").lines())
          .filteredOn(line -> line.startsWith("subtree_znodes"))
          .hasSize(20)
          .contains(
              "subtree_znodes{subtree=\"/app0\"} 2.0", "subtree_znodes{subtree=\"/app11\"} 1.0");
    }
  }

  private double unreadBytes() throws Exception {
    return get(server.metricsPort(), "/metrics")
        .lines()
        .filter(line -> line.startsWith("unread_bytes "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
        .sum();
  }

  @Test
  @Tag("full")
  void unsentRepliesCountBeforeTheirConnectionIsPaused() throws Exception {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.clientPort()));
    try (RawClient client = RawClient.on(socket).withSession()) {
      set(client, 9 * BYTES);
      client.send(
          5,
          OpCode.GET_DATA.code(),
          writer -> {
            writer.writeString("/");
            writer.writeBool(false);
          });
      // Without epoll, the kernel takes the whole reply.
      assumeTrue(Epoll.isAvailable());
      Awaitility.await().until(() -> unreadBytes() > BYTES);

      assertThat(client.read().error()).isZero();
      Awaitility.await().until(() -> unreadBytes() == 0);
    }
  }
}
