package conclave.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.server.auth.Identities;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a server's HTTP ports show to a caller without credentials. */
@Timeout(300)
class HttpStrangersTest {
  private static final String ADMIN = "admin.serverPort=0";
  private static final String LOOPBACK = "admin.serverAddress=127.0.0.1";
  private static final List<String> LISTS = List.of("dump", "watches", "wchp");

  @Test
  void listsHideTheNamesBelowAClosedZnode() throws Exception {
    try (TestServer server = TestServer.start(ADMIN, LOOPBACK);
        RawClient owner = RawClient.connect(server.port())) {
      owner.auth("digest", "ann:secret");
      owner.ok(new Request.Create(OpCode.CREATE, "/vault", null, all("ann:secret"), 0, 0));
      for (String path : List.of("/vault/hidden", "/public")) {
        owner.ok(new Request.Create(OpCode.CREATE, path, null, Acl.OPEN, 1, 0));
        owner.ok(new Request.GetData(path, true));
      }
      // Any client can make itself an administrator of an open root.
      owner.ok(new Request.SetAcl("/", List.of(Acl.OPEN.get(0), all("eve:x").get(0)), -1));
      Http admin = Http.at(server.server().adminPort());

      for (String list : LISTS) {
        for (Http stranger : List.of(admin, admin.authorization("digest eve:x"))) {
          assertThat(stranger.get("/commands/" + list).body())
              .contains("/public", "/vault/")
              .doesNotContain("hidden");
        }
        assertThat(admin.authorization("digest ann:secret").get("/commands/" + list).body())
            .contains("/vault/hidden");
      }
      assertThat(admin.authorization("digest eve:x").get("/commands/snapshot").statusCode())
          .isEqualTo(403);
    }
  }

  @Test
  void portsOnLoopbackRefuseTheNameOfAWebsite() throws Exception {
    try (TestServer server =
        TestServer.start(ADMIN, LOOPBACK, "etcdClientPort=0", "http.allowedHosts=Proxy.example")) {
      int admin = server.server().adminPort();
      int etcd = server.server().etcdClientPort();

      for (String host : List.of("evil.example", "localhost.evil.example:80", "127.0.0.1.evil")) {
        assertThat(answer(admin, "GET /commands/srvr", host))
            .contains(" 403 ", "http.allowedHosts");
        assertThat(answer(admin, "POST /commands/restore", host)).contains(" 403 ");
        assertThat(answer(etcd, "POST /v3/kv/range", host)).contains(" 403 ");
        assertThat(answer(admin, "GET /ready", host)).contains(" 200 ");
        assertThat(answer(admin, "GET /metrics", host)).contains(" 200 ");
        assertThat(answer(etcd, "GET /readyz", host)).contains(" 200 ");
      }
      for (String host :
          List.of(
              "LOCALHOST:1",
              "localhost.",
              "app.localhost",
              "localhost.localdomain",
              "[::1]:8080",
              "10.0.0.1",
              "proxy.example:443")) {
        assertThat(answer(admin, "GET /commands/srvr", host)).contains(" 200 ");
        assertThat(answer(etcd, "GET /version", host)).contains(" 200 ");
      }
    }
  }

  private static List<Acl> all(String credentials) {
    return List.of(new Acl(Acl.ALL, new Id("digest", Identities.digest("SHA1", credentials))));
  }

  private static String answer(int port, String request, String host) throws IOException {
    try (RawClient client = RawClient.open(port)) {
      String head = "%s HTTP/1.1\r\nHost: %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
      client.sendBytes(head.formatted(request, host).getBytes(UTF_8));
      return new String(client.readToEnd(), UTF_8);
    }
  }
}
