package conclave.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import conclave.etcd.auth.RootLogin;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.snapshot.EtcdSnapshotReader;
import conclave.harness.Command;
import conclave.harness.Etcdctl;
import conclave.harness.Http;
import conclave.http.HttpPort;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The common name of a client's certificate is its user, in Conclave as in etcd. */
@Tag("full")
class CertificateLoginTest {
  private static final String DENIED = "Error: etcdserver: permission denied";

  private static final Map<String, String> SUBJECTS =
      Map.of(
          "root", "/CN=root",
          "alice", "/CN=root/O=example/CN=alice",
          "unknown", "/O=CN=root/CN=bob",
          "nameless", "/O=example");

  @TempDir private Path directory;

  @BeforeEach
  void createCertificates() throws Exception {
    Etcdctl.assertInstalled();
    Files.createFile(trusted());
    for (String name : SUBJECTS.keySet()) {
      String command =
          "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2"
              + " -subj %s -addext subjectAltName=IP:127.0.0.1 -keyout %s.key -out %2$s.pem";
      Command.of(List.of(command.formatted(SUBJECTS.get(name), name).split(" ")))
          .in(directory)
          .run()
          .orFail();
      Files.write(trusted(), Files.readAllBytes(certificate(name)), StandardOpenOption.APPEND);
    }
  }

  private Path trusted() {
    return directory.resolve("trusted.pem");
  }

  private Path certificate(String name) {
    return directory.resolve(name + ".pem");
  }

  private Path key(String name) {
    return directory.resolve(name + ".key");
  }

  private String run(TestServer server, String name, String command) throws Exception {
    return type(server, "", name, command);
  }

  private String type(TestServer server, String input, String name, String command)
      throws Exception {
    String tls =
        "--cacert=%s --cert=%s --key=%s ".formatted(trusted(), certificate(name), key(name));
    return new Etcdctl(server.port()).runWithInput(input, (tls + command).split(" "));
  }

  private void checkUsers(TestServer server) throws Exception {
    for (String command :
        List.of(
            "user add root:r",
            "user add alice --no-password",
            "role add app",
            "role grant-permission app readwrite a",
            "user grant-role alice app",
            "auth enable")) {
      assertThat(run(server, "root", command)).doesNotContain("Error");
    }
    assertThat(run(server, "root", "put b 1")).isEqualTo("OK");
    assertThat(run(server, "alice", "put a 1")).isEqualTo("OK");
    assertThat(run(server, "alice", "put b 1")).isEqualTo(DENIED);
    assertThat(run(server, "alice", "--user=root:r put b 1")).isEqualTo("OK");
    assertThat(run(server, "unknown", "get a")).isEqualTo(DENIED);
    assertThat(run(server, "nameless", "get a")).startsWith("Error: etcdserver: ");
  }

  @Test
  void etcdTakesTheUserFromTheCertificate() throws Exception {
    assertTrue(
        TestServer.isEtcdInstalled(), "needs etcd 3.4 (Debian 12: apt-get install etcd-server)");
    try (TestServer server =
        TestServer.etcd(
            directory,
            "--cert-file=" + certificate("nameless"),
            "--key-file=" + key("nameless"),
            "--trusted-ca-file=" + trusted(),
            "--client-cert-auth")) {
      checkUsers(server);
    }
  }

  @Test
  void conclaveTakesTheUserFromTheCertificateForJsonToo() throws Exception {
    SslContext tls =
        SslContextBuilder.forServer(certificate("nameless").toFile(), key("nameless").toFile())
            .trustManager(trusted().toFile())
            .clientAuth(ClientAuth.REQUIRE)
            .applicationProtocolConfig(HttpPort.ALPN)
            .build();
    try (TestServer server = TestServer.conclave(new MemoryKeyspace(), EtcdOptions.DEFAULT, tls)) {
      checkUsers(server);
      assertThat(post(server, "alice", "kv/range", "{\"key\":\"YQ==\"}")).isEqualTo(200);
      assertThat(post(server, "alice", "kv/range", "{\"key\":\"Yg==\"}")).isEqualTo(403);
      assertThat(post(server, "unknown", "lease/leases", "{}")).isEqualTo(403);
    }
  }

  private int post(TestServer server, String name, String path, String json) throws Exception {
    JdkSslContext tls =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(certificate(name).toFile(), key(name).toFile())
                .trustManager(trusted().toFile())
                .build();
    return Http.at("https://127.0.0.1:" + server.port())
        .tls(tls.context())
        .version(HttpClient.Version.HTTP_2)
        .post("/v3/" + path, json)
        .statusCode();
  }

  /** The way back that docs/start/from-etcd.md describes. */
  @Test
  void rootSetsItsPasswordInARestoredEtcdByCertificate() throws Exception {
    Path snapshot = directory.resolve("conclave.db");
    try (TestServer conclave = TestServer.conclave(new MemoryKeyspace(), EtcdOptions.DEFAULT)) {
      Etcdctl etcdctl = new Etcdctl(conclave.port());
      etcdctl.run("user", "add", "root:old");
      etcdctl.run("auth", "enable");
      assertThat(etcdctl.run("snapshot", "save", snapshot.toString()))
          .contains("user name is empty");
      etcdctl.run("--user=root:old", "snapshot", "save", snapshot.toString());
    }
    assertThat(
            RootLogin.isValid(
                EtcdSnapshotReader.read(snapshot, null).keyspace().auth(), "root", "old"))
        .isTrue();
    try (TestServer etcd =
        TestServer.etcdFrom(
            snapshot,
            directory,
            "--cert-file=" + certificate("nameless"),
            "--key-file=" + key("nameless"),
            "--trusted-ca-file=" + trusted(),
            "--client-cert-auth")) {
      assertThat(run(etcd, "alice", "--user=root:old put a 1")).contains("authentication failed");
      assertThat(type(etcd, "new\n", "root", "user passwd root --interactive=false"))
          .isEqualTo("Password updated");
      assertThat(run(etcd, "alice", "--user=root:new put a 1")).isEqualTo("OK");
    }
  }
}
