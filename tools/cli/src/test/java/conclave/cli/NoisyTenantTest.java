package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.client.ConclaveClient;
import conclave.harness.Await;
import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.testkit.TestEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One application fills its space, floods and leaks. Two others on both APIs get no error. */
@Tag("slow")
@Timeout(600)
class NoisyTenantTest {
  private static final String QUEUE = "/svc/search/queue";
  private static final int ITEM_BYTES = 10_000;
  private static final int MOST_SESSIONS = 10;
  private static final int MOST_WATCHES = 500;

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final List<Calm> calm = new ArrayList<>();
  private TestEnsemble ensemble;

  /** The member that all clients use. It is never stopped. */
  private long member;

  /** Replaces a znode and a key, and sets a watch, until it is closed or gets an error. */
  private final class Calm implements AutoCloseable {
    final AtomicInteger rounds = new AtomicInteger();
    final CompletableFuture<Void> done;
    volatile boolean isClosed;

    Calm(String path, String prefix) {
      ConclaveClient client = ConclaveClient.connect(ensemble.connectString(member)).join();
      client.blocking().exists(path);
      client.blocking().ensurePath(path);
      Http etcd = Http.at(ensemble.etcdEndpoint(member));
      done =
          CompletableFuture.runAsync(
              () -> {
                try (client) {
                  while (!isClosed) {
                    client.blocking().create(path + "/job", new byte[2000], CreateMode.PERSISTENT);
                    client.blocking().watch(path + "/job", node -> {}).close();
                    // Every second value is larger than the one before.
                    assertThat(put(etcd, prefix + "state", rounds.get() % 2 * 2000))
                        .contains("revision");
                    client.blocking().delete(path + "/job");
                    rounds.incrementAndGet();
                  }
                } catch (IOException e) {
                  throw new AssertionError(e);
                }
              },
              task -> Thread.ofPlatform().start(task));
    }

    void awaitProgress() throws Exception {
      int goal = rounds.get() + 10;
      Await.until("a calm tenant continues", () -> done.isDone() || rounds.get() >= goal);
      if (done.isDone()) {
        done.join();
      }
    }

    @Override
    public void close() {
      isClosed = true;
      done.join();
    }
  }

  private void start(String... settings) {
    ensemble =
        TestEnsemble.start(
            3,
            Stream.concat(
                    Stream.of(settings),
                    Stream.of(
                        "skipACL=yes",
                        "reconfigEnabled=true",
                        "admin.enableServer=true",
                        "admin.serverPort=0"))
                .toArray(String[]::new));
    opened.add(ensemble);
    ensemble.etcdEndpoints();
    member = ensemble.followers().getFirst();
  }

  private void startCalmApplications() {
    calm.add(new Calm("/rmstore", "yarn/"));
    calm.add(new Calm("/svc/billing", "billing/"));
    opened.addAll(calm);
  }

  private void assertOthersContinue() throws Exception {
    for (Calm each : calm) {
      each.awaitProgress();
    }
  }

  @AfterEach
  void stop() throws Exception {
    try {
      for (AutoCloseable each : opened.reversed()) {
        each.close();
      }
    } finally {
      ensemble.close();
    }
  }

  private String run(String... words) {
    captured.reset();
    Main.execute(words);
    return captured.out() + captured.err();
  }

  private void awaitStatus(String pattern) throws Exception {
    try {
      Await.until(
          pattern,
          60_000,
          () -> run("status", ensemble.connectString()).matches("(?s).*" + pattern + ".*"));
    } finally {
      assertThat(captured.out()).containsPattern(pattern);
    }
  }

  private static String put(Http etcd, String key, int bytes) throws IOException {
    Base64.Encoder base64 = Base64.getEncoder();
    return etcd.post(
            "/v3/kv/put",
            "{\"key\":\"%s\",\"value\":\"%s\"}"
                .formatted(
                    base64.encodeToString(key.getBytes(UTF_8)),
                    base64.encodeToString(new byte[bytes])))
        .body();
  }

  private RawClient noisySession() throws IOException {
    RawClient client = RawClient.connect(ensemble.server(member).clientPort(), 60_000);
    opened.add(client);
    return client;
  }

  private static Request item() {
    int flag = CreateMode.PERSISTENT_SEQUENTIAL.flag();
    return new Request.Create(
        OpCode.CREATE, QUEUE + "/i-", new byte[ITEM_BYTES], Acl.OPEN, flag, 0);
  }

  /** Sends requests without waiting, and returns how many are refused. */
  private static long refusedOf(RawClient client, List<Request> requests) throws IOException {
    long refused = 0;
    for (int from = 0; from < requests.size(); from += 100) {
      List<Request> some = requests.subList(from, Math.min(requests.size(), from + 100));
      for (Request request : some) {
        client.send(request);
      }
      for (int i = 0; i < some.size(); i++) {
        refused += client.readReply().error() == ErrorCode.BAD_ARGUMENTS.code() ? 1 : 0;
      }
    }
    return refused;
  }

  private static List<Request> watches(String name, int count) {
    return IntStream.range(0, count)
        .<Request>mapToObj(i -> new Request.Exists(QUEUE + "/" + name + i, true))
        .toList();
  }

  /** Opens sessions that are never closed, and returns how many are admitted. */
  private int leakSessions(int count) throws IOException {
    int admitted = 0;
    for (int i = 0; i < count; i++) {
      RawClient leaked = noisySession();
      try {
        admitted += leaked.call(new Request.Exists(QUEUE, false)).error() == 0 ? 1 : 0;
      } catch (IOException closed) {
        // The server has ended the session.
      }
    }
    return admitted;
  }

  private void electAnotherLeader(RawClient noisy) throws Exception {
    long before = ensemble.leader();
    long next = ensemble.followers().stream().filter(id -> id != member).findAny().orElse(member);
    CompletableFuture<String> moved =
        CompletableFuture.supplyAsync(
            () -> run("member", "lead", "--server", ensemble.connectString(), Long.toString(next)));
    while (!moved.isDone()) {
      assertThat(refusedOf(noisy, Collections.nCopies(100, item()))).isEqualTo(100);
    }
    assertThat(ensemble.leader()).as(moved.join()).isNotEqualTo(before);
  }

  @Test
  void tenantAtAllItsLimitsDisturbsNoOther() throws Exception {
    start();
    Path file =
        Files.writeString(
            dir.resolve("tenants.yaml"),
            """
            tenants:
              hadoop: {paths: [/rmstore], prefixes: [yarn/], limits: {bytes: 1MiB}}
              billing: {paths: [/svc/billing], prefixes: [billing/], limits: {entries: 9, sessions: 2}}
              search:
                paths: [%s]
                prefixes: [search/]
                limits: {bytes: 10MB, operationsPerSecond: 2000, sessions: %d, watches: %d}
            """
                .formatted(QUEUE, MOST_SESSIONS, MOST_WATCHES));
    assertThat(run("tenant", "apply", "--server", ensemble.connectString(), file.toString()))
        .contains("Made 6 changes.");
    ensemble.awaitServing();
    startCalmApplications();
    assertOthersContinue();
    awaitLimitsOfClients();
    RawClient noisy = noisySession();

    assertThat(refusedOf(noisy, Collections.nCopies(850, item()))).isZero();
    awaitStatus("tenant search uses 8\\d % of its limit bytes");
    assertThat(refusedOf(noisy, Collections.nCopies(3000, item()))).isBetween(2850L, 2870L);
    assertThat(put(Http.at(ensemble.etcdEndpoint(member)), "search/a", ITEM_BYTES * 2))
        .contains("database space exceeded");
    assertThat(refusedOf(noisy, watches("a", 2 * MOST_WATCHES))).isEqualTo(MOST_WATCHES);
    assertThat(leakSessions(3 * MOST_SESSIONS)).isEqualTo(MOST_SESSIONS - 1);
    assertOthersContinue();
    awaitStatus("tenant search: writes are refused");

    electAnotherLeader(noisy);

    assertThat(refusedOf(noisy, watches("b", 10))).isEqualTo(10);
    assertThat(leakSessions(5)).isZero();
    assertOthersContinue();
    try (Calm another = new Calm("/svc/billing/second", "billing/")) {
      another.awaitProgress();
    }
  }

  /** An event loop learns of new limits within a tick. */
  private void awaitLimitsOfClients() throws Exception {
    Await.until(
        "the limits apply",
        () ->
            run("tenant", "list", "--server", ensemble.connectString(member))
                .matches("(?s).*billing +sessions +1 .*"));
  }

  @Test
  void fullTreeWithoutTenantsStopsOnlyTheQueue() throws Exception {
    start("maxTreeBytes=20000000");
    try (ConclaveClient client = ConclaveClient.connect(ensemble.connectString()).join()) {
      client.blocking().ensurePath(QUEUE);
      client
          .blocking()
          .createWithParents("/rmstore/apps", new byte[1_000_000], CreateMode.PERSISTENT);
    }
    startCalmApplications();
    RawClient noisy = noisySession();

    assertThat(refusedOf(noisy, Collections.nCopies(1600, item()))).isZero();
    awaitStatus("uses 8\\d % of maxTreeBytes");
    assertThat(refusedOf(noisy, Collections.nCopies(3000, item()))).isBetween(2700L, 2750L);
    assertThat(refusedOf(noisy, watches("a", 20_000))).isZero();
    assertThat(leakSessions(100)).isEqualTo(100);
    assertOthersContinue();
    awaitStatus("refuses writes in " + QUEUE);

    electAnotherLeader(noisy);

    assertOthersContinue();
  }
}
