package conclave.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.Limits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Limits of HTTP/1.1 and of its JSON, which only Conclave's port has in this form. */
class GatewayTest {
  private static final EtcdOptions OPTIONS =
      new EtcdOptions(Limits.DEFAULT, 1_000_000, 100, 2, 2_000_000, 60_000, 60_000, 60_000, 1_000);
  private static final String CLOSE = "Connection: close\r\n";

  private TestServer server;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.conclave(new MemoryKeyspace(), OPTIONS);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private BufferedReader post(String path, String headers, String body) throws IOException {
    String request =
        "POST %s HTTP/1.1\r\n%sContent-Length: %d\r\n\r\n%s"
            .formatted(path, headers, body.getBytes(StandardCharsets.UTF_8).length, body);
    byte[] bytes = request.getBytes(StandardCharsets.UTF_8);
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(bytes);
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  /** Returns everything that the server sends until it closes the connection. */
  private String answer(String path, String headers, String body) throws IOException {
    try (BufferedReader answer = post(path, headers, body)) {
      return answer.lines().collect(Collectors.joining("\n"));
    }
  }

  private static String nextMessage(BufferedReader stream) {
    return stream.lines().filter(line -> line.startsWith("{")).findFirst().orElseThrow();
  }

  @Test
  void idleConnectionIsClosedButNotASilentWatch() throws Exception {
    try (BufferedReader watch = post("/v3/watch", "", "{\"create_request\":{\"key\":\"YQ==\"}}")) {
      assertThat(nextMessage(watch)).contains("\"created\":true");

      // Returns after the idle timeout, during which the watch has no traffic either.
      assertThat(answer("/v3/kv/range", "", "{\"key\":\"YQ==\"}")).startsWith("HTTP/1.1 200");

      answer("/v3/kv/put", CLOSE, "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
      assertThat(nextMessage(watch)).contains("\"value\":\"MQ==\"");
    }
  }

  @Test
  void truncatedJsonHasEtcdsMessageWhereverItEnds() throws Exception {
    String whole =
        "{\"success\":[{\"request_range\":{\"key\":\"YQ==\", \"limit\":10}} ],\"x\":[{}]}";
    for (int length = 1; length < whole.length(); length++) {
      assertThat(answer("/v3/kv/txn", CLOSE, whole.substring(0, length)))
          .as(whole.substring(0, length))
          .startsWith("HTTP/1.1 400")
          .contains("\"message\":\"unexpected EOF\"");
    }
    assertThat(answer("/v3/kv/txn", CLOSE, whole)).startsWith("HTTP/1.1 200");
  }

  @Test
  void jsonThatDoesNotFitTheMessageIsRefused() throws Exception {
    for (String body :
        List.of(
            "[]",
            "\"\"",
            "null",
            "{\"success\":{}}",
            "{\"success\":[null]}",
            "{\"compare\":[{\"key\":[]}]}",
            "{\"compare\":[{\"version\":" + "9".repeat(2_000) + "}]}",
            "{\"x\":" + "[".repeat(100_000),
            "{\"success\":[{\"request_txn\":".repeat(10_000))) {
      assertThat(answer("/v3/kv/txn", CLOSE, body))
          .startsWith("HTTP/1.1 400")
          .endsWith("\"code\":3}");
    }
  }

  @Test
  void lenientNumbersAreAccepted() throws Exception {
    assertThat(answer("/v3/lease/grant", CLOSE, "{\"TTL\":+60,\"ID\":007}"))
        .endsWith("\"ID\":\"7\",\"TTL\":\"60\"}");
  }

  @Test
  void longValueIsOneBase64String() throws Exception {
    String value = "\"value\":\"" + "+/+/".repeat(50_000) + "YQ==\"";
    answer("/v3/kv/put", CLOSE, "{\"key\":\"YQ==\"," + value + "}");

    assertThat(answer("/v3/kv/range", CLOSE, "{\"key\":\"YQ==\"}")).contains(value);
  }

  @Test
  void requestFromAWebsiteIsForbidden() throws Exception {
    assertThat(
            answer("/v3/kv/put", CLOSE + "Origin: https://example.org\r\n", "{\"key\":\"YQ==\"}"))
        .startsWith("HTTP/1.1 403");
  }
}
