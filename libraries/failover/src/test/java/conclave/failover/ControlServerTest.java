package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Http;
import conclave.harness.RawClient;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ControlServerTest implements ControlServer.RequestHandler {
  private final HttpClient http = ControlClient.newHttpClient();
  private final ControlClient client = new ControlClient(http, "secret");
  private final CompletableFuture<ControlClient.Answer> taking = new CompletableFuture<>();
  private ControlServer server;
  private String address;

  @Override
  public CompletableFuture<ControlClient.Answer> yield(String failover, long forMs) {
    return CompletableFuture.completedFuture(
        new ControlClient.Answer(false, failover + " " + forMs));
  }

  @Override
  public CompletableFuture<ControlClient.Answer> standDown(
      long token, String holder, String breadcrumb) {
    return CompletableFuture.completedFuture(
        new ControlClient.Answer(true, token + " " + holder + " " + breadcrumb));
  }

  @Override
  public CompletableFuture<ControlClient.Answer> take(long forMs) {
    return taking;
  }

  private void start(int port) throws Exception {
    server =
        new ControlServer(
            "127.0.0.1:" + port, "secret", this, CompletableFuture::new, status -> "");
    address = "127.0.0.1:" + server.port.address().getPort();
  }

  @BeforeEach
  void start() throws Exception {
    start(0);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private String answer(HttpRequest request) throws Exception {
    return text(http.send(request, HttpResponse.BodyHandlers.ofString()));
  }

  private static String text(HttpResponse<String> response) {
    return response.statusCode() + " " + response.body().strip();
  }

  private String answer(String method, String path, String secret) throws Exception {
    return text(
        Http.at("http://" + address).authorization("Bearer " + secret).send(method, path, ""));
  }

  @Test
  void commandsNeedPostTheSecretAndNumbers() throws Exception {
    assertThat(answer("POST", "/yield?ms=5&failover=f", "secret")).isEqualTo("409 f 5");
    assertThat(answer("GET", "/yield?ms=5", "secret")).isEqualTo("405 use POST");
    assertThat(answer("POST", "/yield?ms=5", "wrong")).startsWith("401 ");
    assertThat(answer("POST", "/take", "secret"))
        .isEqualTo("400 ms must be a number of milliseconds");
    assertThat(answer("POST", "/take?ms=1&within=x", "secret")).startsWith("400 within must be");
    assertThat(answer("POST", "/standdown", "secret"))
        .isEqualTo("400 token must be a decimal zxid");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/yield?ms=5", "/take?ms=5&within=1", "/standdown?token=1"})
  void commandsFromWebsitesAreRefused(String path) throws Exception {
    Http website =
        Http.at("http://" + address).authorization("Bearer secret").header("Origin", "null");

    assertThat(text(website.post(path, ""))).isEqualTo("403 requests from browsers are refused");
  }

  @Test
  void theStatusIsRefusedUnderTheNameOfAWebsite() throws Exception {
    try (RawClient browser = RawClient.open(server.port.address().getPort())) {
      browser.sendBytes(
          "GET /status HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n"
              .getBytes(StandardCharsets.UTF_8));
      assertThat(new String(browser.readToEnd(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 403");
    }
  }

  @Test
  void requestThatTakesTooLongIsReportedAsPendingAndEnded() throws Exception {
    assertThat(answer("POST", "/take?ms=1&within=1", "secret"))
        .isEqualTo("504 the request is still in progress");
    assertThat(taking).isDone();
  }

  @Test
  void longBreadcrumbArrivesUnchanged() throws Exception {
    String breadcrumb = "{\"é\":\"a+b c;d&e=%#\"}".repeat(300);

    assertThat(answer(client.standDown(address, "node", breadcrumb, 7, 60_000)))
        .isEqualTo("200 7 node " + breadcrumb);
  }

  @Test
  void controllerMayHaveAnUnderscoreInItsName() throws Exception {
    String named = address.replace("127.0.0.1", "shop_zk1");

    assertThat(client.yield(named, "f", 5, 20_000).text()).isEqualTo("f 5");
    assertThat(answer(client.standDown(named, "node", "b", 7, 60_000))).isEqualTo("200 7 node b");
    assertThatThrownBy(() -> client.status("shop_unknown:1"))
        .isInstanceOf(ControlException.class)
        .hasMessageContaining("shop_unknown:1");
    client.release(List.of("shop_unknown:1", named), "f");
  }

  @Test
  void slowClientsDoNotBlockAFailover() throws Exception {
    List<Socket> slow = new ArrayList<>();
    try {
      for (int i = 0; i < 20; i++) {
        slow.add(new Socket(InetAddress.getLoopbackAddress(), server.port.address().getPort()));
        slow.get(i).getOutputStream().write("GET /sta".getBytes(StandardCharsets.US_ASCII));
      }

      assertThat(client.yield(address, "f", 5, 20_000).text()).isEqualTo("f 5");
    } finally {
      for (Socket socket : slow) {
        socket.close();
      }
    }
  }

  @Test
  void portIsFreeAfterClose() throws Exception {
    int port = server.port.address().getPort();
    server.close();

    start(port);

    assertThat(client.yield(address, "f", 5, 20_000).text()).isEqualTo("f 5");
  }
}
