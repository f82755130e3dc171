package conclave.packaging;

import conclave.admin.connection.FourLetterWord;
import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.server.admin.DaemonThreads;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fills the server {@code zk} of an {@link Engine} until it refuses. Each argument is a phase, with
 * the kinds of memory that grow at the same time.
 */
final class MemoryFiller {
  private static final int BATCH = 200;

  /** Keeps connections open. */
  private final Queue<Object> kept = new ConcurrentLinkedQueue<>();

  private final Http etcd = Http.at("http://zk:2379/v3/");

  /** Connected in advance, because the server may refuse new sessions later. */
  private final Queue<RawClient> spare = new ConcurrentLinkedQueue<>();

  public static void main(String[] phases) throws Exception {
    MemoryFiller filler = new MemoryFiller();
    RawClient calm = filler.connect();
    calm.ok(create("/large", 1_000_000, 0));
    calm.ok(create("/app", 0, 0));
    for (int i = 0; i < 210; i++) {
      filler.spare.add(filler.connect());
    }
    ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("filler"));
    for (String phase : phases) {
      List<Callable<String>> tasks =
          Stream.of(phase.split("\\+"))
              .<Callable<String>>map(kind -> () -> kind + ": " + filler.fill(kind))
              .toList();
      for (Future<String> result : threads.invokeAll(tasks)) {
        System.out.println(result.get());
      }
    }
    calm.ok(create("/app/lock", 10, 1));
    calm.ok(new Request.GetData("/app/lock", false));
    FourLetterWord.ask("zk", 2181, null, "mntr", 60_000)
        .lines()
        .filter(line -> line.matches("zk_(max_memory|memory|tree|unread)_bytes.*"))
        .forEach(System.out::println);
  }

  private static Request create(String path, int bytes, int flags) {
    return new Request.Create(OpCode.CREATE, path, new byte[bytes], Acl.OPEN, flags, 0);
  }

  private RawClient connect() throws IOException {
    RawClient client = RawClient.on(new Socket("zk", 2181));
    kept.add(client);
    client.readLimitMs(120_000);
    client.handshake(0, new byte[16], 600_000);
    return client;
  }

  /** Returns how much was accepted. */
  private int fill(String kind) throws Exception {
    return switch (kind) {
      case "znodes" -> untilRefused(i -> create("/app/" + i, 500, 0));
      case "watches" -> watches("/a") + watches("/b") + watches("/c");
      case "sessions" -> sessions();
      case "keys" -> keys();
      case "watchers" -> watchers();
      case "replies" ->
          leave(RawClient.frames(1, Collections.nCopies(20, new Request.GetData("/large", false))));
      case "frames" ->
          leave(Arrays.copyOf(RawClient.frame(1, create("/x", 1_000_000, 0)), 900_000));
      default -> throw new IllegalArgumentException(kind);
    };
  }

  private int watches(String prefix) throws IOException {
    return untilRefused(i -> new Request.Exists(prefix + "/missing-" + i, true));
  }

  private int untilRefused(IntFunction<Request> request) throws IOException {
    RawClient client = spare.remove();
    for (int sent = 0; sent < 1_000_000; sent += BATCH) {
      client.sendBytes(
          RawClient.frames(
              sent + 1, IntStream.range(sent, sent + BATCH).mapToObj(request).toList()));
      for (int i = 0; i < BATCH; i++) {
        if (client.readReply().error() == ErrorCode.BAD_ARGUMENTS.code()) {
          return sent + i;
        }
      }
    }
    throw new AssertionError("never refused");
  }

  /** Only the first sessions keep their connections, because of the limit for open files. */
  private int sessions() {
    for (int count = 0; count < 100_000; count++) {
      try {
        RawClient client = connect();
        if (count > 8_000) {
          client.reset();
        }
      } catch (IOException refused) {
        return count;
      }
    }
    throw new AssertionError("never refused");
  }

  private int keys() throws Exception {
    return untilEtcdRefuses(
        "kv/put",
        "{\"key\":\"%08d\",\"value\":\"" + "A".repeat(40_000) + "\"}",
        "database space exceeded");
  }

  private int watchers() throws Exception {
    return untilEtcdRefuses(
        "watch", "{\"create_request\":{\"key\":\"%08d" + "A".repeat(40_000) + "\"}}", "too many");
  }

  private int untilEtcdRefuses(String method, String body, String refusal) throws Exception {
    for (int count = 0; count < 2_000; count++) {
      HttpResponse<Stream<String>> response =
          etcd.send(etcd.request("POST", method, body.formatted(count)), BodyHandlers.ofLines());
      Stream<String> lines = response.body();
      kept.add(lines);
      String answer = lines.findFirst().orElse("");
      // Watchers and requests share the port's memory.
      if (answer.contains(refusal) || Set.of(429, 503).contains(response.statusCode())) {
        return count;
      }
      if (response.statusCode() != 200 || answer.contains("cancel")) {
        throw new AssertionError(response + answer);
      }
    }
    throw new AssertionError("never refused");
  }

  /** Sends the bytes on many connections, which then neither send nor read. */
  private int leave(byte[] bytes) {
    int sent = 0;
    for (int i = 0; i < 100; i++) {
      try {
        spare.remove().sendBytes(bytes);
        sent++;
      } catch (IOException closedAsLargest) {
        continue;
      }
    }
    return sent;
  }
}
