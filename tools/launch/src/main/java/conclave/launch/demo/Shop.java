package conclave.launch.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import conclave.protocol.CreateMode;
import conclave.recipes.Group;
import conclave.recipes.Held;
import conclave.recipes.LeaderLatch;
import conclave.recipes.Lock;
import conclave.server.admin.DaemonThreads;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The demo's application. Workers form a group, elect a master, take turns with a lock and read a
 * configuration. At each server, one client counts orders in a znode, and another counts parcels in
 * a key. It runs until the process ends. Methods block, and throw the clients' exceptions.
 */
public final class Shop {
  /** The parent of the settings. */
  public static final String CONFIG = "/shop/config";

  /** From ten znodes on, the console lists a deletion as a cause. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "currency", "EUR",
          "database", "postgres://db1.example.com/shop",
          "features", "{\"coupons\": true, \"reviews\": false}",
          "language", "en",
          "log-level", "info",
          "mail-server", "mail.example.com",
          "max-items", "50",
          "payments", "https://pay.example.com",
          "tax-percent", "19",
          "time-zone", "Europe/Berlin");

  private static final int ORDER_PAUSE_MS = 40;
  private static final int PARCEL_PAUSE_MS = 150;
  private static final int READ_PAUSE_MS = 25;
  private static final int INVOICE_MS = 3_000;

  private interface Task {
    void run() throws InterruptedException;
  }

  private final BlockingClient deploy;
  private final List<Writer> writers = new ArrayList<>();
  private final AtomicLong failures = new AtomicLong();

  /**
   * @param ensemble has the servers 1, 2 and so on, with their ports for etcd in that order
   */
  public Shop(Target ensemble) throws InterruptedException {
    deploy = named(ensemble, "deploy").connect().join().blocking();
    SETTINGS.forEach((name, value) ->
        deploy.createWithParents(
            CONFIG + "/" + name, value.getBytes(UTF_8), CreateMode.PERSISTENT));
    for (int id = 1; id <= ensemble.etcd().size(); id++) {
      startWorker(ensemble, "worker-" + id);
      startWriters(ensemble, id);
    }
  }

  /** The servers accept any password of the scheme digest, and show its user as a name. */
  static Target named(Target ensemble, String name) {
    return ensemble.with(each -> each.withCredentials("digest", (name + ":demo").getBytes(UTF_8)));
  }

  static long number(byte @Nullable [] text) {
    return text == null ? 0 : Long.parseLong(new String(text, UTF_8));
  }

  private void startWorker(Target ensemble, String name) {
    ConclaveClient client = named(ensemble, name).connect().join();
    new Group(client, "/shop/workers").join(name, name.getBytes(UTF_8)).join();
    new LeaderLatch(client, "/shop/master", name).start();
    Lock invoices = new Lock(client, "/shop/locks/invoices", name.getBytes(UTF_8));
    repeat(
        READ_PAUSE_MS,
        () -> {
          try (Held unused = invoices.lock()) {
            Thread.sleep(INVOICE_MS);
          }
        });
    repeat(READ_PAUSE_MS, () -> readSetting(client));
  }

  /** A read has no outcome to resolve, so the next one stands in for an interrupted one. */
  private static void readSetting(ConclaveClient client) {
    client.getData(CONFIG + "/features").handle((outcome, interrupted) -> true).join();
  }

  private void startWriters(Target ensemble, int id) throws InterruptedException {
    Target checkout = named(ensemble, "checkout-" + id);
    List<URI> ownFirst = new ArrayList<>(ensemble.etcd());
    Collections.rotate(ownFirst, 1 - id);
    Target etcd = ensemble.withEtcd(ownFirst);
    Writer orders = new Writer(id, () -> new ZnodeTally(checkout, id, "/shop/orders/till-" + id));
    Writer parcels =
        new Writer(id, () -> new KeyTally(KeyClient.atNamedPorts(etcd), "parcels/depot-" + id));
    writers.addAll(List.of(orders, parcels));
    // The first write of keys needs all voters, so it must precede any kill.
    parcels.write();
    repeat(ORDER_PAUSE_MS, orders::write);
    repeat(PARCEL_PAUSE_MS, parcels::write);
  }

  private void repeat(int meanPauseMs, Task task) {
    Runnable loop =
        () -> {
          try {
            while (true) {
              Thread.sleep(ThreadLocalRandom.current().nextInt(2 * meanPauseMs));
              try {
                task.run();
              } catch (RuntimeException e) {
                failures.incrementAndGet();
              }
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        };
    DaemonThreads.named("conclave-demo-shop").newThread(loop).start();
  }

  /** Returns the acknowledged writes of orders and parcels. */
  public long writes() {
    return writers.stream().mapToLong(Writer::acknowledged).sum();
  }

  /** Returns how often a write or the lock has ended with an error. */
  public long failures() {
    return failures.get();
  }

  /** Returns the waits since a {@link System#nanoTime}, of the writers of some servers. */
  public Waits waitsSince(long sinceNanos, IntPredicate serverIds) {
    return Waits.of(
        writers.stream()
            .filter(writer -> serverIds.test(writer.serverId))
            .flatMapToLong(writer -> writer.waitsSince(sinceNanos)));
  }

  /** Lets every writer complete a write, and read its number back. Waits for a quorum. */
  public Count count() throws InterruptedException {
    Count sum = Count.of(0, 0);
    for (Writer writer : writers) {
      sum = sum.plus(writer.count());
    }
    return sum;
  }

  /** Brings a server's writers back to it, because clients don't return by themselves. */
  public void returnTo(int serverId) throws InterruptedException {
    for (Writer writer : writers) {
      if (writer.serverId == serverId) {
        writer.reconnect();
      }
    }
  }

  /** Adds a znode. Unlike the counters, it needs more memory, which a full tree could refuse. */
  public void storeInvoice(int bytes) {
    deploy.createWithParents(
        "/shop/invoices/invoice-", new byte[bytes], CreateMode.PERSISTENT_SEQUENTIAL);
  }

  /** Returns the stored settings; none after their deletion. */
  public Map<String, String> settings() {
    deploy.sync(CONFIG);
    Map<String, String> stored = new TreeMap<>();
    if (deploy.exists(CONFIG).isPresent()) {
      for (String name : deploy.getChildren(CONFIG)) {
        byte[] data = deploy.getData(CONFIG + "/" + name).data();
        stored.put(name, data == null ? "" : new String(data, UTF_8));
      }
    }
    return stored;
  }

  /** Returns the zxid at which the deleted parent was created. */
  public long deleteSettings() {
    long czxid = deploy.getData(CONFIG).stat().czxid();
    deploy.deleteTree(CONFIG);
    return czxid;
  }
}
