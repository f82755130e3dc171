package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Issuer;
import conclave.harness.Jvm;
import conclave.harness.MemberPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hosts that the JDK refuses or prints differently. The tests' hosts file has the names. */
@Tag("full")
@Timeout(300)
class HostNamesTest {
  @TempDir Path dir;
  private final MemberPorts ports = MemberPorts.free(1).get(0);
  private final Command conclave =
      Command.of(
          Jvm.conclave(
              "-Xmx96m", "-Djdk.net.hosts.file=" + System.getProperty("jdk.net.hosts.file")));

  @Test
  void hostWithAnUnderscoreWorksWithTlsAndIsVerified() throws Exception {
    Issuer issuer = Issuer.root("CN=ca", Issuer.FAR_FUTURE);
    Path ca = issuer.writeTrustStore(dir.resolve("ca.pem"));
    Path own = issuer.issue(dir.resolve("own.pem"), "CN=own", Issuer.FAR_FUTURE, "dns:shop_zk1");
    String url = "https://shop_zk1:" + ports.client();
    int zookeeper = FreePorts.next();
    Command server =
        etcd("https://shop_zk1:" + ports.quorum(), url)
            .with("--cert-file", own, "--key-file", own, "--peer-trusted-ca-file", ca)
            .with("--peer-cert-file", own, "--peer-key-file", own)
            .with("--listen-zookeeper-url", "https://shop_zk1:" + zookeeper);
    try (ChildProcess member = server.start(dir.resolve("log"))) {
      Await.until("the start", 60_000, () -> member.log().contains("serving=ALL"));

      for (int port : List.of(ports.client(), ports.quorum(), zookeeper)) {
        Command hello =
            Command.of("openssl", "s_client", "-connect", "127.0.0.1:" + port)
                .with("-servername", "outbound_.2379_._.etcd.shop.svc.cluster.local");
        assertThat(hello.runMerged().out()).contains("BEGIN CERTIFICATE");
      }
      conclave.with("key", "put", "k", "v", "--server", url, "--cacert", ca).run().orFail();
      assertThat(conclave.with("status", "--server", url, "--cacert", ca).run().orFail())
          .contains("shop_zk1");
      conclave.with("ls", "/", "--server", "shop_zk1:" + zookeeper, "--cacert", ca).run().orFail();

      List<Object> atZooKeeper = List.of("--server", "shop_zk1:" + zookeeper, "--cacert", ca);
      Path tenants =
          Files.writeString(dir.resolve("tenants.yaml"), "tenants: {k: {prefixes: [k]}}");
      conclave.with("tenant", "apply", tenants, atZooKeeper).run().orFail();
      assertThat(conclave.with("tenant", "list", atZooKeeper).run().orFail())
          .containsPattern("k +entries +1 ");

      for (String command : List.of("key get k", "status")) {
        Command.Result refused =
            conclave
                .with(List.of(command.split(" ")), "--server", url.replace("zk1", "zk2"))
                .with("--cacert", ca, "--timeout", "2s")
                .runMerged();
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.out()).contains("not for shop_zk2");
      }
    }
  }

  @Test
  void serverNameChoosesAmongSeveralKeys() throws Exception {
    List<String> hosts = List.of("a.test", "b.test");
    for (String host : hosts) {
      Jvm.tool("keytool")
          .with("-genkeypair", "-keyalg", "EC", "-alias", host, "-dname", "CN=" + host)
          .with("-keystore", dir.resolve("keys.p12"), "-storepass", "change-it")
          .run()
          .orFail();
    }
    Files.write(
        dir.resolve("zoo.cfg"),
        List.of(
            "dataDir=data",
            "admin.enableServer=false",
            "secureClientPortAddress=127.0.0.1",
            "secureClientPort=" + ports.client(),
            "ssl.clientAuth=none",
            "ssl.keyStore.location=keys.p12",
            "ssl.keyStore.password=change-it"));
    try (ChildProcess server =
        conclave.with("server", "zoo.cfg").in(dir).start(dir.resolve("log"))) {
      Await.until("the start", 60_000, () -> server.log().contains("port " + ports.client()));

      for (String host : hosts) {
        Command hello =
            Command.of("openssl", "s_client", "-connect", "127.0.0.1:" + ports.client());
        assertThat(hello.with("-servername", host).runMerged().out())
            .containsPattern("subject=CN ?= ?" + host);
      }
    }
  }

  @Test
  void initAcceptsAHostWithAnUnderscore() throws Exception {
    conclave.with("init", "shop_zk1", "--alt-name", "_zk.shop", "--dir", dir).run().orFail();

    assertThat(dir.resolve("shop_zk1")).isDirectory();
  }

  @Test
  void membersApiHasTheShortFormOfIpv6() throws Exception {
    String peer = "http://[::1]:" + ports.quorum();
    String url = "http://127.0.0.1:" + ports.client();
    try (ChildProcess member = etcd(peer, url).start(dir.resolve("log"))) {
      Await.until("the start", 60_000, () -> member.log().contains("serving=ALL"));

      assertThat(Http.at(url).send("POST", "/v3/cluster/member/list", "{}").body())
          .contains("\"" + peer + "\"");
      String again = "{\"peerURLs\":[\"" + peer + "\"],\"isLearner\":true}";
      assertThat(Http.at(url).send("POST", "/v3/cluster/member/add", again).body())
          .contains("Peer URLs already exists");
      String learner = "http://shop_zk2:" + ports.election();
      String add = "{\"peerURLs\":[\"" + learner + "\"],\"isLearner\":true}";
      assertThat(Http.at(url).send("POST", "/v3/cluster/member/add", add).body())
          .contains("\"" + peer + "\"", "\"" + learner + "\"");
    }
  }

  private Command etcd(String peer, String client) {
    // The listener is on IPv4, so that the machine needs no IPv6.
    return conclave
        .with("etcd", "--name=one", "--data-dir", dir.resolve("data"))
        .with("--listen-peer-urls", peer.replace("[::1]", "127.0.0.1"))
        .with("--initial-advertise-peer-urls", peer, "--initial-cluster", "one=" + peer)
        .with("--listen-client-urls", client, "--advertise-client-urls", client);
  }
}
