package conclave.cli;

import static conclave.cli.SmallServer.create;
import static conclave.cli.SmallServer.repeat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.tenant.TenantSpec;
import conclave.report.json.Json;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A small server gets one kind of request until it refuses. It stays up, and can start again. */
@Tag("slow")
class FillTest {
  private static final int HEAP_MB = 64;
  private static final long SEED = Long.getLong("conclave.sweep.seed", new Random().nextLong());

  @TempDir Path dir;
  private SmallServer server;

  /** The random part of the names or values; from 100 characters to 100,000. */
  private String text;

  enum Kind {
    DATA,
    NAMES,
    LEVELS,
    ACLS,
    EPHEMERALS,
    CONTAINERS,
    TTLS,
    QUOTAS,
    TENANTS,
    WATCHES,
    RECURSIVE_WATCHES,
    LOGINS,
    KEYS,
    LEASED_KEYS,
    LEASES,
    USERS,
    ROLES,
    PERMISSIONS,
    ROLES_OF_USERS,
    CONSOLE_SESSIONS,
    CONSOLE_LOCKS,
    CONSOLE_STREAMS
  }

  @ParameterizedTest
  @EnumSource
  void theRefusalComesBeforeTheHeapIsFull(Kind kind) throws Exception {
    double exponent = 2 + 3 * new Random(SEED + 1_000_003L * kind.ordinal()).nextDouble();
    text = "x".repeat((int) Math.pow(10, exponent));
    if (kind.name().matches("USERS|ROLES.*|PERMISSIONS")) {
      // The leader hashes all entries for each change, so many small ones take minutes.
      text += "x".repeat(1_000);
    }
    try (SmallServer started =
        new SmallServer(dir, HEAP_MB, "extendedTypesEnabled=true", "snapCount=20000")) {
      server = started;
      try {
        fill(kind);
        assertSurvivesAndRestarts();
      } catch (IOException e) {
        throw new AssertionError("-Dconclave.sweep.seed=" + SEED + "\n" + server.tail(5), e);
      }
    }
  }

  private void assertSurvivesAndRestarts() throws IOException {
    for (int start = 0; start < 2; start++) {
      assertThat(server.isServing())
          .as(() -> "-Dconclave.sweep.seed=" + SEED + "\n" + server.tail(5))
          .isTrue();
      assertThat(server.etcd("kv/range", "{\"key\":\"YQ==\"}")).isTrue();
      assertThat(server.log()).doesNotContain("OutOfMemoryError", "Internal error");
      if (start == 0) {
        server.kill();
        server.startAgain();
        server.awaitServing();
      }
    }
  }

  private void fill(Kind kind) throws IOException {
    switch (kind) {
      case DATA -> znodes(i -> create("/" + i, text.length()));
      case NAMES -> znodes(i -> create("/" + i + text, 0));
      case LEVELS -> znodes(i -> create("/" + i / 50 + "/d".repeat(i % 50), text.length() / 100));
      case ACLS -> znodes(i -> new Request.Create(OpCode.CREATE, "/" + i, null, acl(i), 0, 0));
      case EPHEMERALS -> znodes(i -> create("/" + i, text.length(), CreateMode.EPHEMERAL));
      case CONTAINERS -> znodes(i -> ofKind(OpCode.CREATE_CONTAINER, i, CreateMode.CONTAINER, 0));
      case TTLS ->
          znodes(i -> ofKind(OpCode.CREATE_TTL, i, CreateMode.PERSISTENT_WITH_TTL, 1L << 30));
      case QUOTAS -> znodes(this::partOfQuota);
      case WATCHES -> znodes(i -> new Request.Exists("/" + i + text, true));
      case RECURSIVE_WATCHES ->
          znodes(i -> new Request.AddWatch("/" + i + "/d".repeat(text.length() / 2), 1));
      case LOGINS -> logIn();
      case KEYS -> etcd("kv/put", i -> "{'key':'%s'}".formatted(name(i)));
      case LEASED_KEYS -> {
        call("lease/grant", "{'ID':1,'TTL':100000}");
        etcd("kv/put", i -> "{'key':'%s','lease':1}".formatted(name(i)));
      }
      case LEASES -> etcd("lease/grant", i -> "{'TTL':100000}");
      case USERS -> etcd("auth/user/add", i -> user(i + text));
      case ROLES -> etcd("auth/role/add", i -> "{'name':'%s'}".formatted(i + text));
      case PERMISSIONS -> {
        call("auth/role/add", "{'name':'r'}");
        etcd("auth/role/grant", i -> "{'name':'r','perm':{'key':'%s'}}".formatted(name(i)));
      }
      case ROLES_OF_USERS -> {
        call("auth/role/add", "{'name':'%s'}".formatted(text));
        for (int i = 0; call("auth/user/add", user("u" + i)); i++) {
          if (!call("auth/user/grant", "{'user':'u%s','role':'%s'}".formatted(i, text))) {
            break;
          }
        }
      }
      case CONSOLE_SESSIONS -> {
        while (newConsoleSession() != null) {
          // Each one stays open.
        }
      }
      case CONSOLE_LOCKS -> lock();
      case CONSOLE_STREAMS -> stream();
      case TENANTS -> znodes(this::tenant);
    }
  }

  private void znodes(IntFunction<Request> request) throws IOException {
    repeat(server.session(), Integer.MAX_VALUE, 20, request);
  }

  private List<Acl> acl(int number) {
    return IntStream.rangeClosed(0, text.length() / 50)
        .mapToObj(i -> new Acl(Acl.ALL, new Id("digest", number + ":" + i)))
        .toList();
  }

  private Request ofKind(OpCode op, int number, CreateMode mode, long ttlMs) {
    return new Request.Create(op, "/" + number + text, null, Acl.OPEN, mode.flag(), ttlMs);
  }

  private Request partOfQuota(int number) {
    String parent = "/zookeeper/quota/" + number / 3 + text;
    byte[] limits = "count=1,bytes=-1".getBytes(UTF_8);
    String path = parent + List.of("", "/zookeeper_limits", "/zookeeper_stats").get(number % 3);
    return new Request.Create(OpCode.CREATE, path, limits, Acl.OPEN, 0, 0);
  }

  private Request tenant(int number) {
    List<String> paths =
        IntStream.rangeClosed(0, text.length() / 100)
            .mapToObj(i -> "/" + number + "/" + i)
            .toList();
    TenantSpec tenant =
        new TenantSpec("t" + number, List.of(), paths, List.of(), Map.of(), List.of());
    return number == 0
        ? create(TenantSpec.PARENT, 0)
        : new Request.Create(
            OpCode.CREATE, TenantSpec.PARENT + "/t" + number, tenant.toBytes(), Acl.OPEN, 0, 0);
  }

  private void stream() throws IOException {
    List<RawClient> streams = new ArrayList<>();
    try {
      for (String status = "200"; status.endsWith("200"); ) {
        RawClient stream = RawClient.open(server.consolePort);
        streams.add(stream);
        // The streams of one path share their watch.
        String path = "/" + "x".repeat(30_000);
        stream.sendBytes(
            "GET /api/v1/events?path=%s HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
                .formatted(path)
                .getBytes(UTF_8));
        status = new String(stream.socket().getInputStream().readNBytes(12), UTF_8);
      }
      assertThat(streams).hasSizeGreaterThan(5);
    } finally {
      for (RawClient stream : streams) {
        stream.close();
      }
    }
  }

  /** The server ends this by a refusal, or by closing the connection. */
  private void logIn() throws IOException {
    RawClient client = server.session();
    try {
      for (int i = 0; client.auth("digest", i + text + ":password").error() == 0; i++) {
        assertThat(i).isLessThan(1_000_000);
      }
    } catch (IOException closed) {
      assertThat(server.alive()).as(() -> server.tail(5)).isTrue();
    }
  }

  private String name(int number) {
    return Base64.getEncoder().encodeToString((number + text).getBytes(UTF_8));
  }

  private static String user(String name) {
    return "{'name':'%s','options':{'no_password':true}}".formatted(name);
  }

  private boolean call(String method, String json) throws IOException {
    return server.etcd(method, json.replace('\'', '"'));
  }

  private void etcd(String method, IntFunction<String> json) throws IOException {
    int accepted = 0;
    while (call(method, json.apply(accepted))) {
      accepted++;
    }
    assertThat(accepted).isGreaterThan(20);
  }

  private Http console() {
    return Http.at("http://127.0.0.1:" + server.consolePort + "/api/v1/");
  }

  private Http newConsoleSession() throws IOException {
    var answer = console().post("session?ttlMs=600000", "");
    return answer.statusCode() >= 300
        ? null
        : console()
            .header("Conclave-Session", (String) Json.parseObject(answer.body()).get("token"));
  }

  private void lock() throws IOException {
    String name = text.substring(0, Math.min(text.length(), 20_000)) + "x".repeat(2_000);
    int number = 0;
    for (int before = -1; number > before; ) {
      before = number;
      Http session = newConsoleSession();
      while (session != null
          && session.send("PUT", "locks/" + number + name, "").statusCode() < 300) {
        number++;
      }
    }
    assertThat(number).isGreaterThan(20);
  }

  @Test
  void bodiesWithManySmallValuesAreServedOrRefused() throws Exception {
    try (SmallServer started = new SmallServer(dir, 256)) {
      server = started;
      repeat(server.session(), 100, 1, i -> create("/" + i, 1_000_000));
      String znodes = "{'format':'conclave-export-1',";
      post("transactions", "{'operations':[" + many(700_000, i -> "{'':{}}") + "]}");
      post("imports/a", znodes + "'znodes':[{'acl':[" + many(2_000_000, i -> "{}") + "]}]}");
      post("imports/a", znodes + many(600_000, i -> "'" + i + "':0") + "}");
      post(
          "keys/import?dryRun",
          "{'format':'conclave-keys-1','keys':["
              + many(250_000, i -> "{'key':'" + -i + "','data':''}")
              + "]}");
      post(
          "imports/a",
          znodes + "'znodes':[{'path':'/'}," + many(400_000, i -> "{'path':'/" + i + "'}") + "]}");
      assertSurvivesAndRestarts();
    }
  }

  @Test
  void manyClientsCanReadLargeRoles() throws Exception {
    try (SmallServer started = new SmallServer(dir, 256)) {
      server = started;
      text = "x".repeat(100_000);
      repeat(server.session(), 100, 1, i -> create("/" + i, 1_000_000));
      call("auth/role/add", "{'name':'r'}");
      for (int i = 0; i < 40; i++) {
        assertThat(call("auth/role/grant", "{'name':'r','perm':{'key':'%s'}}".formatted(name(i))))
            .isTrue();
        assertThat(call("auth/role/add", "{'name':'%s'}".formatted(i + text))).isTrue();
      }
      Http port = Http.at(server.etcdPort);
      for (String method : List.of("auth/role/get", "auth/role/list", "maintenance/snapshot")) {
        var request = port.request("POST", "/v3/" + method, "{\"role\":\"r\"}");
        var answers =
            IntStream.range(0, 48)
                .mapToObj(i -> port.sendAsync(request, BodyHandlers.discarding()))
                .toList();
        assertThat(answers.stream().map(each -> each.join().statusCode()))
            // An overloaded stream is unavailable.
            .isSubsetOf(200, method.endsWith("snapshot") ? 503 : 429, 429)
            .contains(200);
      }
      assertSurvivesAndRestarts();
    }
  }

  private static String many(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
  }

  private void post(String target, String json) throws IOException {
    assertThat(
            console()
                .limit(Duration.ofMinutes(5))
                .post(target, json.replace('\'', '"'))
                .statusCode())
        .isIn(200, 400, 413, 429);
  }
}
