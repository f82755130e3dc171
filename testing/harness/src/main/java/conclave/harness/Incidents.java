package conclave.harness;

import conclave.protocol.Acl;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Stages what an operator must be able to explain. Each culprit logs in as a user of its own, and
 * has left when its method returns.
 */
public final class Incidents {
  private static final int EPHEMERAL_SEQUENTIAL = 3;
  private static final int SEQUENTIAL = 2;
  private static final int PIPELINED = 500;

  private Incidents() {}

  /** The user {@code crawler} lists {@code /inventory/items}, with 400 kB of names, many times. */
  public static void pollHugeList(int port) throws IOException {
    try (RawClient importer = login(port, "importer", 30_000);
        RawClient crawler = login(port, "crawler", 30_000)) {
      createAll(importer, "/inventory", "/inventory/items");
      createMany(importer, "/inventory/items/" + "item-with-a-long-name-".repeat(20), 900);
      for (int i = 0; i < 100; i++) {
        crawler.ok(new Request.GetChildren(OpCode.GET_CHILDREN, "/inventory/items", false));
      }
      leave(importer);
      leave(crawler);
    }
  }

  /** The user {@code scheduler} leaves 3,000 znodes in {@code /scheduler/tasks}. */
  public static void leakZnodes(int port) throws IOException {
    try (RawClient scheduler = login(port, "scheduler", 30_000)) {
      createAll(scheduler, "/scheduler", "/scheduler/config", "/scheduler/tasks");
      createMany(scheduler, "/scheduler/tasks/task-", 3_000);
      leave(scheduler);
    }
  }

  /** The user {@code billing} writes to {@code /billing}, one request after the other. */
  public static void write(int port, int count) throws IOException {
    try (RawClient billing = login(port, "billing", 30_000)) {
      billing.call(create("/billing", 0));
      for (int i = 0; i < count; i++) {
        billing.ok(new Request.SetData("/billing", new byte[10], -1));
      }
      leave(billing);
    }
  }

  /**
   * The user {@code worker} takes the lock {@code /locks/payments}, and then sends nothing until
   * its session has expired.
   */
  public static void pauseWithLock(int port, int sessionTimeoutMs) throws IOException {
    try (RawClient worker = login(port, "worker", sessionTimeoutMs)) {
      createAll(worker, "/locks", "/locks/payments");
      worker.ok(create("/locks/payments/lock-", EPHEMERAL_SEQUENTIAL));
      if (!worker.closedByServer()) {
        throw new AssertionError("the silent session is still open");
      }
    }
  }

  /** The user {@code cleanup} deletes {@code /config} with its 14 znodes, in zkCli's order. */
  public static void deleteSubtree(int port) throws IOException {
    List<String> paths = new ArrayList<>(List.of("/config", "/config/eu", "/config/us"));
    IntStream.range(0, 11).forEach(i -> paths.add(paths.get(1 + i % 2) + "/service-" + i));
    try (RawClient deploy = login(port, "deploy", 30_000);
        RawClient cleanup = login(port, "cleanup", 30_000)) {
      createAll(deploy, paths.toArray(String[]::new));
      leave(deploy);
      Collections.reverse(paths);
      for (String path : paths) {
        cleanup.ok(new Request.Delete(path, -1));
      }
      leave(cleanup);
    }
  }

  private static RawClient login(int port, String user, int sessionTimeoutMs) throws IOException {
    RawClient client = RawClient.connect(port, sessionTimeoutMs);
    client.auth("digest", user + ":password");
    return client;
  }

  private static void leave(RawClient client) throws IOException {
    client.ok(new Request.CloseSession());
  }

  private static Request create(String path, int flags) {
    return new Request.Create(OpCode.CREATE, path, new byte[10], Acl.OPEN, flags, 0);
  }

  private static void createAll(RawClient client, String... paths) throws IOException {
    for (String path : paths) {
      client.ok(create(path, 0));
    }
  }

  private static void createMany(RawClient client, String prefix, int count) throws IOException {
    for (int done = 0; done < count; done += PIPELINED) {
      int batch = Math.min(PIPELINED, count - done);
      for (int i = 0; i < batch; i++) {
        client.send(create(prefix, SEQUENTIAL));
      }
      for (int i = 0; i < batch; i++) {
        client.readReply();
      }
    }
  }
}
