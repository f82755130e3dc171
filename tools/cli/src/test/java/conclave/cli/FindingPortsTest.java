package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.harness.Await;
import conclave.harness.ClosedPort;
import conclave.testkit.Relay;
import conclave.testkit.TestEnsemble;
import conclave.testkit.TestServer;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A target finds the ports for etcd's clients, and never uses those of another cluster. */
@Timeout(300)
class FindingPortsTest {
  private static final String[] WITH_ETCD = {"etcdClientPort=0", "etcdClientPortAddress=127.0.0.1"};

  private static List<Integer> ports(Target target) {
    return target.etcdPorts().stream().map(port -> port.url().getPort()).toList();
  }

  private static String url(TestServer server) {
    return "http://127.0.0.1:" + server.server().etcdClientPort();
  }

  @Test
  void oneClientPortOrOneEtcdPortLeadsToAllMembers() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3);
        ServerSocket hung = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> all =
          ensemble.etcdEndpoints().stream().map(url -> URI.create(url).getPort()).toList();
      ThreeMembers.put(ensemble.etcdEndpoint(1));
      Target second =
          Target.of("127.0.0.1:" + hung.getLocalPort() + "," + ensemble.connectString(2));
      Await.until("all members are advertised", () -> ports(second).containsAll(all));

      assertThat(ports(second)).hasSize(3).startsWith(all.get(1));
      assertThat(ports(Target.of("127.0.0.1:" + all.get(1)))).hasSize(3).startsWith(all.get(1));
      assertThat(ports(Target.of(ensemble.etcdEndpoint(2)))).hasSize(3).startsWith(all.get(1));

      URI stopped = URI.create(ensemble.etcdEndpoint(1));
      ensemble.stopMember(1);
      assertThat(ports(Target.of(ensemble.connectString(2)).withEtcd(List.of(stopped))))
          .startsWith(all.get(1));
    }
  }

  @Test
  void anAdvertisedPortOfAnotherClusterIsNotUsed() {
    try (TestServer foreign = TestServer.start(WITH_ETCD);
        TestServer server =
            TestServer.start(
                WITH_ETCD[0], WITH_ETCD[1], "etcdAdvertisedClientUrl=" + url(foreign))) {
      List<HttpEndpoint> found = Target.of(url(server)).etcdPorts();
      assertThat(found)
          .map(port -> port.url().toString())
          .containsExactly(url(server), url(foreign));
      assertThatThrownBy(
              () -> found.get(1).post("/v3/kv/put", Map.of(), "{}".getBytes(UTF_8), 60_000))
          .isInstanceOf(ConnectException.class)
          .hasMessageContaining("another cluster");

      assertThatThrownBy(() -> Target.of(server.connectString()).etcdPorts())
          .hasMessageContaining("can't be reached from here");
    }
  }

  @Test
  void theServersDoNotStandInForAnEtcdOnAnotherHost() throws Exception {
    try (TestServer server = TestServer.start(WITH_ETCD);
        ClosedPort closed = new ClosedPort()) {
      URI elsewhere = URI.create("http://" + closed.address().replace("127.0.0.1", "127.0.0.2"));
      assertThat(Target.of(server.connectString()).withEtcd(List.of(elsewhere)).etcdPorts())
          .map(HttpEndpoint::url)
          .containsExactly(elsewhere);
    }
  }

  /** A server that has just started on a busy machine needs seconds for its first request. */
  @Test
  @Tag("full")
  void anAnnouncedPortHasTheTimeOfARequestToAnswer() {
    AtomicInteger etcdPort = new AtomicInteger();
    try (Relay slow = Relay.to(etcdPort::get);
        TestServer server =
            TestServer.start(
                WITH_ETCD[0],
                WITH_ETCD[1],
                "etcdAdvertisedClientUrl=http://" + slow.connectString())) {
      etcdPort.set(server.server().etcdClientPort());
      slow.lag(Duration.ofMillis(1_600));

      assertThat(Target.of(server.connectString()).etcdPorts())
          .map(port -> port.url().getAuthority())
          .containsExactly(slow.connectString());
    }
  }
}
