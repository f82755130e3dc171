package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.text.Moment;
import conclave.cli.common.Captured;
import conclave.client.TlsOptions;
import conclave.harness.Await;
import conclave.harness.Certificates;
import conclave.history.DataDirectory;
import conclave.protocol.Zxid;
import conclave.testkit.TestServer;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class UndoKeysTest {
  @RegisterExtension final Captured captured = new Captured();

  private static String latestZxid(TestServer server) throws Exception {
    return Zxid.hex(
        DataDirectory.open(server.dataDir(), server.dataDir())
            .stateAt(new Moment.Latest())
            .lastAppliedZxid());
  }

  private void undo(TestServer server, String kind, String key, String zxid, String hosts) {
    String from = server.dataDir().toString();
    assertThat(Main.execute("undo", kind, key, "--to", zxid, "--from", from, "--yes", hosts))
        .as(() -> captured.out() + captured.err())
        .isZero();
  }

  @Test
  @Tag("full")
  void beforeLastRevertsTheLastChangeOfAPrefix() throws Exception {
    try (TestServer server = TestServer.start("etcdClientPort=0")) {
      RawEtcd etcd = RawEtcd.at(server.etcdEndpoint());
      etcd.put("app/url", "a", 0);
      etcd.call("lease/grant", "ID", 7, "TTL", 5);
      etcd.put("app/alive", "", 7);
      etcd.delete("app/url");
      Await.until("the lease expires", () -> etcd.get("app/alive").isEmpty());
      etcd.put("other", "b", 0);

      undo(server, "--prefix", "app/", "before last", server.etcdEndpoint());

      assertThat(captured.err()).containsPattern("Last change: .*delete.*app/url");
      assertThat(etcd.get("app/url")).isNotEmpty();
    }
  }

  @Test
  @Tag("full")
  void deletedKeysWithALeaseAreRestoredOrNamed() throws Exception {
    try (TestServer server = TestServer.start("etcdClientPort=0")) {
      RawEtcd etcd = RawEtcd.at(server.etcdEndpoint());
      etcd.call("lease/grant", "ID", 255, "TTL", 600);
      etcd.call("lease/grant", "ID", 7, "TTL", 600);
      etcd.put("app/live", "a", 255);
      etcd.put("app/mutex/ff", "", 255);
      etcd.put("app/ended", "b", 7);
      String zxid = latestZxid(server);
      etcd.delete("app/live");
      etcd.delete("app/mutex/ff");
      etcd.call("lease/revoke", "ID", 7);

      undo(server, "--prefix", "app/", zxid, server.etcdEndpoint());

      assertThat(captured.out())
          .contains("put \"app/live\"", "1 of 1 changes written")
          .contains("\"app/ended\": its lease has ended", "\"app/mutex/ff\": it belongs to a lock");
      assertThat(etcd.get("app/live").get("lease")).isEqualTo("255");
      assertThat(etcd.get("app/mutex/ff")).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void hostnameVerificationCanBeTurnedOff(@TempDir Path dir) throws Exception {
    Path keys = Certificates.keyStore(dir.resolve("keys.p12"), "CN=other", "dns:other.invalid");
    Path trust = Certificates.trusting(dir.resolve("trust.p12"), "PKCS12", keys);
    Map<String, String> properties =
        Map.of(
            "zookeeper.client.secure",
            "true",
            "zookeeper.ssl.trustStore.location",
            trust.toString(),
            "zookeeper.ssl.trustStore.password",
            Certificates.PASSWORD,
            "zookeeper.ssl.hostnameVerification",
            "false");
    try (TestServer server =
        TestServer.start(
            "etcdClientPort=0",
            "sslEtcd=true",
            "ssl.clientAuth=none",
            "ssl.keyStore.location=" + keys,
            "ssl.keyStore.password=" + Certificates.PASSWORD)) {
      String host = "127.0.0.1:" + server.server().etcdClientPort();
      var context =
          TlsOptions.fromStores(trust, Certificates.PASSWORD.toCharArray(), null, null).context();
      RawEtcd etcd =
          new RawEtcd(
              new HttpEndpoint(URI.create("https://" + host), new TlsOptions(context, false)));
      etcd.put("a", "1", 0);
      String zxid = latestZxid(server);
      etcd.delete("a");
      properties.forEach(System::setProperty);
      undo(server, "--key", "a", zxid, host);
      assertThat(etcd.get("a")).isNotEmpty();
    } finally {
      properties.keySet().forEach(System::clearProperty);
    }
  }
}
