package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.spi.ILoggingEvent;
import conclave.harness.Await;
import conclave.harness.Http;
import conclave.harness.LogLines;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.Request;
import conclave.server.auth.Identities;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the AdminServer and the Prometheus port, including with malicious clients. */
@Timeout(300)
@Tag("full")
class HttpPortsTest {
  private static final String[] ADMIN = {
    "admin.serverPort=0",
    "admin.serverAddress=127.0.0.1",
    "DigestAuthenticationProvider.superDigest=ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM="
  };

  @Test
  void commandsAreListedAndRun() throws Exception {
    try (TestServer server = TestServer.start(ADMIN)) {
      int port = server.server().adminPort();
      assertThat(Http.at(port).get("/commands").body())
          .contains("<a href=\"/commands/server_stats\">server_stats</a>");
      HttpResponse<String> answer = Http.at(port).get("/commands/srvr");
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.headers().firstValue("content-type"))
          .hasValueSatisfying(type -> assertThat(type).startsWith("application/json"));
      assertThat(answer.body()).contains("\"command\" : \"server_stats\"", "\"error\" : null");
    }
  }

  @Test
  void secretsInSystemPropertiesAreNotShown() throws Exception {
    System.setProperty("conclave.command", "run -Dzookeeper.ssl.keyStore.password='very secret'");
    System.setProperty("agent.key", "very secret");
    try (TestServer server = TestServer.start(ADMIN)) {
      assertThat(Http.at(server.server().adminPort()).get("/commands/sysp").body())
          .contains("\"agent.key\" : \"***\"", "\"os.name\" : \"Linux\"")
          .contains("\"conclave.command\" : \"run -Dzookeeper.ssl.keyStore.password=***\"")
          .doesNotContain("very secret");
    } finally {
      System.clearProperty("conclave.command");
      System.clearProperty("agent.key");
    }
  }

  @Test
  void secretsInTheConfigurationAreNotShown() throws Exception {
    try (TestServer server =
        TestServer.start(
            ADMIN[0],
            ADMIN[1],
            "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=",
            "ssl.keyStore.password=verySecret")) {
      int port = server.server().adminPort();
      String configuration = Http.at(port).get("/commands/icfg").body();
      assertThat(configuration).contains("tickTime=2000", "superDigest=***", "password=***");
      assertThat(configuration).doesNotContain("lK75jTNcA", "verySecret");
    }
  }

  @Test
  void otherPagesAndMethodsAreRefused() throws Exception {
    try (TestServer server = TestServer.start(ADMIN)) {
      int port = server.server().adminPort();
      assertThat(Http.at(port).get("/").statusCode()).isEqualTo(404);
      assertThat(Http.at(port).get("/commandsX").statusCode()).isEqualTo(404);
      assertThat(Http.at(port).send("PUT", "/commands/ruok", "").statusCode()).isEqualTo(405);
      assertThat(Http.at(port).send("POST", "/commands/ruok", "").statusCode()).isEqualTo(405);
      assertThat(Http.at(port).send("POST", "/commands/restore", "").statusCode()).isEqualTo(401);
      assertThat(Http.at(port).get("/commands/restore").statusCode()).isEqualTo(405);
      assertThat(Http.at(port).get("/commands/snapshot").statusCode()).isEqualTo(401);
      assertThat(Http.at(port).get("/commands/nope%3Cb%3E").body())
          .contains("\"error\" : \"Unknown command: nope<b>\"");
      HttpResponse<String> head = Http.at(port).send("HEAD", "/commands/ruok", "");
      assertThat(head.statusCode()).isEqualTo(200);
      assertThat(head.body()).isEmpty();
    }
  }

  @Test
  void commandUrlIsConfigurable() throws Exception {
    try (TestServer server = TestServer.start(ADMIN[0], ADMIN[1], "admin.commandURL=/zk")) {
      int port = server.server().adminPort();
      assertThat(Http.at(port).get("/zk").body()).contains("href=\"/zk/ruok\"");
      assertThat(Http.at(port).get("/zk/ruok").body()).contains("\"command\" : \"ruok\"");
      assertThat(Http.at(port).get("/commands").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void portInUseStopsTheServerOnlyIfItIsConfigured() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() ->
              TestServer.start(
                  "admin.serverAddress=127.0.0.1", "admin.serverPort=" + taken.getLocalPort()))
          .isInstanceOf(UncheckedIOException.class)
          .hasCauseInstanceOf(BindException.class)
          .hasMessageContaining(Integer.toString(taken.getLocalPort()));
    }
    // Port 8080 is in use by this test or another process.
    try (ServerSocket held = hold8080();
        LogLines log = new LogLines();
        TestServer server = TestServer.start("admin.serverAddress=127.0.0.1")) {
      assertThat(held == null || held.isBound()).isTrue();
      assertThat(server.server().adminPort()).isEqualTo(-1);
      assertThat(log.warnings())
          .extracting(ILoggingEvent::getFormattedMessage)
          .anyMatch(line -> line.startsWith("AdminServer not started: port 8080 is in use"));
    }
  }

  /** The ensemble needs the member's vote more than its AdminServer. */
  @Test
  void memberStartsWithoutItsAdminServerIfThePortIsInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        TestEnsemble ensemble =
            TestEnsemble.start(
                3,
                "admin.enableServer=true",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + taken.getLocalPort())) {
      assertThat(ensemble.members()).allMatch(member -> ensemble.server(member).adminPort() == -1);
    }
  }

  private static ServerSocket hold8080() throws IOException {
    try {
      return new ServerSocket(8080, 1, InetAddress.getLoopbackAddress());
    } catch (BindException alreadyTaken) {
      return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }
  }

  @Test
  void malformedRequestsAreRefused() throws Exception {
    try (TestServer server = TestServer.start(ADMIN);
        LogLines log = new LogLines()) {
      int port = server.server().adminPort();
      for (String rubbish :
          List.of(
              "\0\0\0\u0001x\r\n\r\n",
              "GET /" + "x".repeat(100_000) + " HTTP/1.1\r\n\r\n",
              "GET /commands HTTP/1.1\r\n"
                  + ("a: " + "b".repeat(5000) + "\r\n").repeat(20)
                  + "\r\n",
              "POST /commands/x HTTP/1.1\r\nContent-Length: 10000000\r\nConnection: close\r\n\r\n",
              "GET /commands/%zz HTTP/1.1\r\nConnection: close\r\n\r\n")) {
        try (RawClient client = RawClient.open(port)) {
          client.sendBytes(rubbish.getBytes(StandardCharsets.ISO_8859_1));
          assertThat(new String(client.readToEnd(), StandardCharsets.ISO_8859_1))
              .as(rubbish.substring(0, 9))
              .startsWith("HTTP/1.1 4");
        } catch (SocketException e) {
          // The server may close the connection before it has read everything.
          assertThat(e).hasMessageContaining("reset");
        }
      }
      assertThat(Http.at(port).get("/commands/ruok").statusCode()).isEqualTo(200);
      assertThat(log.warnings()).isEmpty();
    }
  }

  @Test
  void connectionsAreLimitedAndIdleOnesAreClosed() throws Exception {
    try (TestServer server = TestServer.start(ADMIN[0], ADMIN[1], "admin.idleTimeout=300")) {
      int port = server.server().adminPort();
      List<RawClient> idle = new ArrayList<>();
      try {
        for (int i = 0; i < 150; i++) {
          idle.add(RawClient.open(port));
        }
        for (RawClient client : idle) {
          assertThat(client.isClosedWithin(10_000)).isTrue();
        }
      } finally {
        for (RawClient client : idle) {
          client.close();
        }
      }
      assertThat(Http.at(port).get("/commands/ruok").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void healthChecksDoNotWaitForSnapshots() throws Exception {
    FailingDisk disk = new FailingDisk();
    try (TestServer server = TestServer.start(disk, null, ADMIN);
        RawClient operator = RawClient.open(server.server().adminPort())) {
      int port = server.server().adminPort();
      disk.holdSnapshots();
      operator.sendBytes(
          "GET /commands/snapshot HTTP/1.1\r\nAuthorization: digest ann:secret\r\n\r\n"
              .getBytes(StandardCharsets.US_ASCII));
      Await.until("the snapshot is being written", disk::isAwaited);
      for (String command : List.of("ruok", "srvr", "monitor", "leader", "dump", "wchc", "stats")) {
        assertThat(Http.at(port).get("/commands/" + command).statusCode()).isEqualTo(200);
      }
    } finally {
      disk.goOn();
    }
  }

  @Test
  void severalAuthorizationHeadersAreCombined() throws Exception {
    try (TestServer server =
        TestServer.start(
            ADMIN[0],
            ADMIN[1],
            "admin.rateLimiterIntervalInMS=0",
            "protect.snapshots=true",
            "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=")) {
      try (RawClient client = RawClient.connect(server.port())) {
        client.auth("digest", "super:secret");
        client.ok(
            new Request.SetAcl(
                "/",
                List.of(
                    new Acl(Acl.READ | Acl.WRITE, digest("ann:secret")),
                    new Acl(Acl.CREATE | Acl.DELETE | Acl.ADMIN, digest("bob:secret"))),
                -1));
      }
      int port = server.server().adminPort();
      assertThat(snapshot(port, "digest ann:secret")).isEqualTo(403);
      assertThat(snapshot(port, "digest bob:secret")).isEqualTo(403);
      assertThat(snapshot(port, "digest ann:secret", "digest bob:secret")).isEqualTo(200);
      assertThat(snapshot(port, "digest ann:secret", "digest bob:secret", "x509")).isEqualTo(401);
    }
  }

  private static Id digest(String userAndPassword) {
    return new Id("digest", Identities.digest("SHA1", userAndPassword));
  }

  private static int snapshot(int port, String... authorizations) throws Exception {
    // The offer to upgrade to HTTP/2 is the default of the JDK's client.
    Http admin = Http.at(port).version(HttpClient.Version.HTTP_2).authorization(authorizations);
    return admin.get("/commands/snapshot?streaming=false").statusCode();
  }

  @Test
  void slowClientsDoNotBlockHealthChecks() throws Exception {
    try (TestServer server = TestServer.start(ADMIN)) {
      int port = server.server().adminPort();
      List<RawClient> slow = new ArrayList<>();
      try {
        for (int i = 0; i < 120; i++) {
          RawClient client = RawClient.open(port);
          slow.add(client);
          client.sendBytes("GET /commands/ruok HT".getBytes(StandardCharsets.US_ASCII));
        }
        for (int i = 0; i < 10; i++) {
          assertThat(Http.at(port).get("/commands/ruok").statusCode()).isEqualTo(200);
        }
      } finally {
        for (RawClient client : slow) {
          client.close();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /commands/ruok HTTP/1.1\r\nX-Slow: ",
        "POST /commands/restore HTTP/1.1\r\nAuthorization: digest ann:secret\r\n"
            + "Content-Length: 1000\r\n\r\n"
      })
  void slowRequestsAreAbortedAfterATimeLimit(String begin) throws Exception {
    try (TestServer server = TestServer.start(ADMIN[0], ADMIN[1], "admin.idleTimeout=500");
        RawClient client = RawClient.open(server.server().adminPort())) {
      client.sendBytes(begin.getBytes(StandardCharsets.US_ASCII));
      int bytes = 0;
      while (!client.isClosedWithin(50)) {
        assertThat(++bytes).as("bytes, one in 50 ms").isLessThan(600);
        try {
          client.sendBytes(new byte[] {'x'});
        } catch (SocketException closed) {
          break;
        }
      }
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    try (TestServer server = TestServer.start(ADMIN);
        RawClient client = RawClient.open(server.server().adminPort())) {
      String listing = "GET /commands/dump HTTP/1.1\r\n\r\n";
      String small = "GET /commands/ruok HTTP/1.1\r\n\r\n";
      String last = "GET /commands/isro HTTP/1.1\r\nConnection: close\r\n\r\n";
      client.sendBytes((listing + small + listing + last).getBytes(StandardCharsets.US_ASCII));
      String answers = new String(client.readToEnd(), StandardCharsets.UTF_8);
      assertThat(answers.replaceAll("(?s).*?\"command\" : \"(\\w+)\"", "$1 "))
          .startsWith("dump ruok dump is_read_only ");
    }
  }

  @Test
  void prometheusMetricsMatchTheServersState() throws Exception {
    try (TestServer server =
            TestServer.start(
                "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
                "metricsProvider.httpHost=127.0.0.1",
                "metricsProvider.httpPort=0");
        RawClient client = RawClient.connect(server.port())) {
      for (int i = 0; i < 3; i++) {
        client.ok(ReplyOrderTest.create("/app" + i, new byte[0]));
        client.ok(new Request.GetData("/app" + i, false));
      }
      int port = server.server().metricsPort();
      HttpResponse<String> answer = Http.at(port).get("/metrics");
      assertThat(answer.headers().firstValue("content-type"))
          .contains("text/plain; version=0.0.4; charset=utf-8");
      assertThat(answer.body().lines())
          .contains(
              "# TYPE znode_count gauge",
              "znode_count 8.0",
              "# TYPE updatelatency summary",
              "updatelatency_count 3.0",
              "read_per_namespace_count{key=\"app1\"} 1.0")
          .anyMatch(line -> line.startsWith("fsynctime{quantile=\"0.5\"} "))
          .anyMatch(line -> line.startsWith("jvm_memory_bytes_used{area=\"heap\"} "));
      assertThat(Http.at(port).get("/").statusCode()).isEqualTo(404);
      assertThat(Http.at(port).get("/commands").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void jvmMetricsCanBeDisabled() throws Exception {
    try (TestServer server =
        TestServer.start(
            "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
            "metricsProvider.httpHost=127.0.0.1",
            "metricsProvider.exportJvmInfo=false",
            "metricsProvider.httpPort=0")) {
      assertThat(Http.at(server.server().metricsPort()).get("/metrics").body().lines())
          .noneMatch(line -> line.startsWith("jvm_memory") || line.startsWith("process_"));
    }
  }
}
