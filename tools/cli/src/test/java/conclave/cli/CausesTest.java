package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.LogLines;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.server.activity.ActivityLog;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Causes from the table of a server that has no past. */
@Tag("full")
@Timeout(300)
class CausesTest {
  @RegisterExtension final Captured captured = new Captured();
  private final TestServer server =
      TestServer.start(
          "admin.enableServer=true",
          "admin.serverAddress=127.0.0.1",
          "admin.serverPort=0",
          "etcdClientPort=0",
          "maxClientCnxns=60",
          "forceSync=no",
          "4lw.commands.whitelist=*");
  private final RawEtcd etcd = RawEtcd.at(server.etcdEndpoint());
  private final List<RawClient> clients = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }

  private String run(String... words) {
    captured.reset();
    Main.execute(
        Stream.concat(Stream.of(words), Stream.of("-S", server.connectString(), "--timeout", "20s"))
            .toArray(String[]::new));
    return captured.out() + captured.err();
  }

  private interface Load {
    void run() throws Exception;
  }

  /** Repeats a load until a list matches. */
  private void awaitTop(String list, String regex, Load load) {
    try {
      Await.until(
          "top shows " + regex,
          60_000,
          () -> {
            load.run();
            return Pattern.compile(regex).matcher(run("top", list)).find();
          });
    } catch (AssertionError | Exception e) {
      throw new AssertionError(run("top"), e);
    }
  }

  private RawClient clientOn(int host) throws IOException {
    Socket socket =
        new Socket("127.0.0.1", server.port(), InetAddress.getByName("127.0.1." + host), 0);
    RawClient client = RawClient.on(socket).withSession();
    clients.add(client);
    return client;
  }

  private static Request create(String path, List<Acl> acl) {
    return new Request.Create(OpCode.CREATE, path, new byte[10], acl, 0, 0);
  }

  private static void pipeline(RawClient client, int count, IntFunction<Request> request)
      throws IOException {
    client.sendBytes(RawClient.frames(1, IntStream.range(0, count).mapToObj(request).toList()));
    for (int i = 0; i < count; i++) {
      client.readReply();
    }
  }

  private void openSessions(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      try (RawClient client = clientOn(7)) {
        client.ok(new Request.GetData("/", false));
        client.ok(new Request.CloseSession());
      }
    }
  }

  @Test
  void clientGetsNoAuthForEveryRequest() throws Exception {
    RawClient client = clientOn(5);
    client.auth("digest", "billing:outdated");
    client.ok(create("/billing", List.of(new Acl(Acl.ALL, new Id("digest", "billing:x")))));
    Request write = new Request.SetData("/billing", new byte[10], -1);
    try (LogLines log = new LogLines(ActivityLog.class)) {
      pipeline(client, 10, i -> write);
      run("top");
      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("setData /billing from 127.0.1.5", "NOAUTH");
    }
    pipeline(client, 5, i -> new Request.Multi(List.of(new Request.Check("/", -1), write, write)));
    pipeline(client, 5, i -> new Request.GetData("/billing", false));
    pipeline(client, 20, i -> new Request.Exists("/absent", false));

    assertThat(run("top", "causes"))
        .containsPattern(
            "127.0.1.5:\\d+ \\(billing\\): setData, getData of /billing failed 20 times: NOAUTH")
        .doesNotContain("NONODE");
    assertThat(run("top", "hot", "--by", "failures"))
        .contains("setData NOAUTH")
        .doesNotContain("/absent");
    try (RawClient monitor = RawClient.open(server.port())) {
      assertThat(monitor.word("mntr")).contains("zk_failed_requests\t20\n");
    }
    assertThat(run("top", "--since", "1h ago"))
        .contains("failed 20 times", "in the last 60 min", "known only for the last");
    assertThat(run("top", "--until", "1h ago"))
        .contains("Nothing stands out")
        .doesNotContain("NOAUTH");
    assertThat(run("top", "--since", "1m ago", "--until", "2m ago")).contains("must be earlier");
    assertThat(run("top", "--since", "0x1f")).contains("needs a time");
  }

  @Test
  void failedCallsOfEtcdAreNamedWithoutTheirValues() throws Exception {
    for (int i = 0; i < 6; i++) {
      for (String body :
          List.of(
              "{\"key\":\"" + RawEtcd.base64("/svc/a") + "\",\"lease\":7}", "{\"lease\":sesame}")) {
        etcd.port()
            .post("/v3/kv/put", Map.of(), body.getBytes(StandardCharsets.UTF_8), 60_000)
            .close();
      }
    }
    etcd.call("lease/keepalive", "ID", 7);
    assertThat(run("top", "--json"))
        .contains("leaseKeepAlive")
        .contains("put of /svc/a failed 6 times: etcdserver: requested lease not found")
        .doesNotContain("sesame");
  }

  @Test
  void fortyHostsRereadOneSubtree() throws Exception {
    for (int host = 1; host <= 40; host++) {
      clientOn(host);
    }
    clients.get(0).ok(create("/services", Acl.OPEN));
    pipeline(clients.get(0), 500, i -> create("/services/" + i, Acl.OPEN));
    awaitTop(
        "causes",
        "40 hosts in 127.0.1.\\*: getData of /services/\\*, [\\d,]+ a second",
        () -> {
          for (RawClient client : clients) {
            pipeline(client, 500, i -> new Request.GetData("/services/" + i, false));
          }
        });
    assertThat(run("top", "hot")).contains("/services/*").doesNotContainPattern("/services/\\d");
  }

  @Test
  void clientOpensASessionForEachRequest() {
    awaitTop("causes", "127.0.1.7: createSession, [\\d,]+ a second", () -> openSessions(300));
  }

  @Test
  void fewKeysAreRewrittenIntoALargeHistory() {
    awaitTop("growth", "/zookeeper", () -> {});
    etcd.put("/large/a", "x".repeat(1_000_000), 0);
    for (int i = 0; i < 320; i++) {
      etcd.put("/status/" + i % 12, "x".repeat(64 << 10), 0);
    }
    assertThat(run("du", "--prefix", "-n", "1")).containsPattern("[\\d.]+ MiB +12  /status/");
    awaitTop(
        "causes",
        "Changes of /status/\\* added [\\d.]+ MiB to the history .* come from 127.0.0.1",
        () -> {});
  }

  private static void sendTooMuch(RawClient client) throws IOException {
    byte[] frame = RawClient.frame(9, new Request.SetData("/state", new byte[1_100_000], -1));
    client.sendBytes(frame, 0, 1_000);
    assertThat(client.closedByServer()).isTrue();
  }

  @Test
  void znodeOutgrowsTheLimitForRequests() throws Exception {
    RawClient client = clientOn(9);
    client.ok(create("/state", Acl.OPEN));
    client.ok(new Request.SetData("/state", new byte[900_000], -1));
    sendTooMuch(client);
    assertThat(run("top", "causes"))
        .contains("by jute.maxbuffer): setData of /state")
        .containsPattern(
            "Up to 86 % of jute.maxbuffer=1048575 is used by a setData from 127.0.1.9:\\d+ for /state");
  }

  @Test
  void sessionKeepsTheReasonOfItsClosedConnectionAmongManyOthers() throws Exception {
    try (RawClient client = RawClient.connect(server.port(), 5_000)) {
      sendTooMuch(client);
    }
    openSessions(1_100);
    awaitTop("ended", "expired", () -> {});
    assertThat(run("top", "ended")).contains("the server closed the connection (a frame of");
  }

  @Test
  void clientAccumulatesWatchesAndConnections() throws Exception {
    awaitTop("growth", "/zookeeper", () -> {});
    for (int i = 0; i < 50; i++) {
      String prefix = "/jobs/" + i + "-";
      pipeline(clientOn(3), 120, job -> new Request.Exists(prefix + job, true));
    }
    awaitTop(
        "causes",
        "127.0.1.3: the number of watches rose from 0 to 6,000 .* went to /jobs/\\*",
        () -> {});
    assertThat(run("top", "causes"))
        .contains("Up to 83 % of maxClientCnxns=60 is used by connections from 127.0.1.3");
  }
}
