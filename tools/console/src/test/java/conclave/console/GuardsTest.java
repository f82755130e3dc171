package conclave.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.text.Moment;
import conclave.client.ConclaveClient;
import conclave.console.history.BoundedArchive;
import conclave.console.web.Fields;
import conclave.harness.Await;
import conclave.harness.FrameRelay;
import conclave.harness.LogLines;
import conclave.protocol.OpCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GuardsTest {
  @AutoClose private static final Fixture FIXTURE = new Fixture();
  private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);
  private final Api api = FIXTURE.api;

  private static String raw(Api api, String requestLine, String... headers) throws IOException {
    try (Socket socket = api.raw(requestLine, headers)) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void otherSitesAreRefused() throws IOException {
    for (String origin : List.of("http://other.example", "null", "http://127.0.0.1:1")) {
      api.with("Origin", origin).post("znodes/forged", "").refused("foreign-origin");
    }
    api.with("Sec-Fetch-Site", "same-site").get("znodes/").refused("foreign-origin");
    assertThat(raw(api, "GET /api/v1/znodes/", "Host: other.example")).contains("foreign-origin");
    assertThat(
            raw(api, "OPTIONS /api/v1/znodes/", "Host: localhost", "Origin: http://other.example"))
        .doesNotContain("Access-Control");
    assertThat(raw(api, "GET /api/v1/znodes/", "Host: [::1]:7", "Origin: http://[::1]:7"))
        .startsWith("HTTP/1.1 200");
    api.get("znodes/forged").refused("no-node");
  }

  @Test
  void configuredOriginsAreAccepted() throws IOException {
    Api proxied =
        FIXTURE.open(
            new ConsoleOptions.Port(
                ANY_PORT,
                null,
                false,
                List.of(URI.create("https://Ops.example:443/zk/")),
                List.of(URI.create("https://app.example"))),
            FIXTURE.server.connectString());
    assertThat(raw(proxied, "GET /api/v1/info", "Host: ops.example", "Origin: https://ops.example"))
        .startsWith("HTTP/1.1 200")
        .doesNotContain("Access-Control");
    assertThat(
            proxied
                .with("Origin", "https://app.example")
                .get("info")
                .header("Access-Control-Allow-Origin"))
        .isEqualTo("https://app.example");
  }

  @Test
  void aReadOnlyConsoleRefusesEveryChange() {
    Api readOnly =
        FIXTURE.open(
            new ConsoleOptions.Port(ANY_PORT, null, true, List.of(), List.of()),
            FIXTURE.server.connectString());
    Fields paths = OpenApi.DOCUMENT.object("paths");
    List<String> accepted = new ArrayList<>();
    for (String path : paths.names()) {
      for (String method : paths.object(path).names()) {
        if (!method.equals("get")
            && !readOnly
                .send(
                    method.toUpperCase(Locale.ROOT),
                    path.substring(1).replace("{path}", "a"),
                    new byte[0])
                .text()
                .contains("read-only")) {
          accepted.add(method + " " + path);
        }
      }
    }
    assertThat(accepted).containsExactlyInAnyOrder("post /login", "delete /login", "put /session");
    readOnly.get("znodes/").ok();
  }

  @Test
  void changesAreAuditedWithoutSecretsOrForgedLines() {
    try (LogLines log = new LogLines(ch.qos.logback.classic.Level.INFO)) {
      api.as("al\nice:secret").post("znodes/audited", "secret").ok();
      api.delete("znodes/audited/missing").refused("no-node");
      assertThat(log.messages())
          .filteredOn(line -> line.contains("/audited"))
          .hasSize(2)
          .allMatch(line -> line.startsWith("ip=127.0.0.1 "))
          .noneMatch(line -> line.contains("secret") || line.contains("\n"))
          .anyMatch(line -> line.contains("digest:al\\nice") && line.endsWith("result=success"))
          .anyMatch(line -> line.endsWith("result=no-node outcome=not-applied"));
    }
  }

  @Test
  void anAuditLineNamesTheRealTarget() {
    try (LogLines log = new LogLines(ch.qos.logback.classic.Level.INFO)) {
      api.post("znodes/real?key=/forged", "").refused("bad-request");
      String create = "{'op':'create','path':'/numbered-','mode':'persistent-sequential'}";
      Object created =
          api.post("transactions", Api.json("{'operations':[" + create + "]}"))
              .column("results", "path")
              .get(0);
      assertThat(log.messages())
          .anyMatch(line -> line.contains("target=\"/real\""))
          .anyMatch(line -> line.contains("target=\"" + created + "\""));
    }
  }

  @Test
  void badRequestsGetProblems() throws IOException {
    api.send("POST", "znodes/large", new byte[1 << 20]).refused("too-large");
    api.post("transactions", "[".repeat(10_000)).refused("bad-request");
    api.get("children/?limit=0").refused("bad-request");
    api.get("nothing").refused("not-found");
    api.delete("children/a").refused("wrong-method");
    assertThat(raw(api, "PUT /api/v1/znodes/a", "Host: localhost", "Content-Length: 999999999"))
        .contains("problem+json", "too-large");
    assertThat(raw(api, "GET /api/v1/znodes/100%", "Host: localhost"))
        .contains("problem+json", "%25");
    assertThat(raw(api, "GET /../Console.class", "Host: localhost")).startsWith("HTTP/1.1 404");
  }

  @Test
  void aLostAnswerHasAnUnknownOutcomeAndEndsStreams() throws IOException {
    try (FrameRelay relay = new FrameRelay(FIXTURE.server::port)) {
      Api relayed =
          FIXTURE.open(
              new ConsoleOptions.Port(
                  new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
              relay.connectString());
      try (Events events = new Events(relayed, "path=/other")) {
        events.next();
        relay.cutAtNext(OpCode.MULTI, FrameRelay.Where.BEFORE_THE_CLIENT, false);
        assertThat(relayed.post("znodes/lost", "x").refused("outcome-unknown").text("outcome"))
            .isEqualTo("unknown");
        assertThat(api.data("/lost")).isEqualTo("x");
        assertThatThrownBy(events::next).isInstanceOf(IOException.class);
        try (Events again =
            new Events(relayed.with("Last-Event-ID", events.lastId), "path=/other")) {
          assertThat(again.next()).isEqualTo("reset");
        }
      }
    }
  }

  @Test
  @Tag("full")
  void theServersConnectionLimitIsNamed() {
    try (Fixture small = new Fixture("maxClientCnxns=1");
        ConclaveClient only = small.connect()) {
      Fields problem = small.api.post("znodes/a", "").refused("unavailable");
      assertThat(problem.text("detail")).contains("maxClientCnxns");
      assertThat(problem.text("outcome")).isEqualTo("not-applied");
    }
  }

  @Test
  void aHistoryThatWouldFillTheServersHeapIsRefused() {
    api.create("/was-large", "x".repeat(200_000));
    api.delete("znodes/was-large").ok();
    Path data = FIXTURE.server.dataDir();
    assertThatThrownBy(() -> new BoundedArchive(data, data, 100_000).stateAt(new Moment.Latest()))
        .hasMessageContaining("--from");
  }

  @Test
  @Tag("slow")
  void unreadAnswersTakeLimitedMemory() throws Exception {
    IntStream.range(0, 8).forEach(i -> api.create("/heavy/" + i, "x".repeat(1_000_000)));
    List<Socket> stalled = new ArrayList<>();
    String status;
    do {
      Socket socket = api.raw("GET /api/v1/exports/heavy", "Host: localhost");
      stalled.add(socket);
      status = new String(socket.getInputStream().readNBytes(12), UTF_8);
    } while (status.endsWith("200") && stalled.size() < 8);
    assertThat(status).endsWith("429");
    api.get("znodes/heavy").ok();
    for (Socket socket : stalled) {
      socket.close();
    }
    Await.until("the memory is free", () -> api.get("exports/heavy").status() == 200);
  }

  @Test
  @Tag("full")
  void aSlowReaderIsDroppedAndAnotherMissesNothing() throws IOException {
    String path = "/slow/" + "x".repeat(20_000);
    String query = "path=/slow&recursive";
    api.create(path, "");
    try (ConclaveClient writer = FIXTURE.connect();
        Socket slow = api.raw("GET /api/v1/events?" + query, "Host: localhost");
        Events fast = new Events(api, query)) {
      slow.getInputStream().read();
      fast.next();
      for (int i = 0; i < 1_000; i++) {
        writer.setData(path, null);
        assertThat(fast.next()).startsWith("data-changed");
      }
      assertThat(slow.getInputStream().readAllBytes().length).isLessThan(1_000 * path.length());
    }
  }
}
