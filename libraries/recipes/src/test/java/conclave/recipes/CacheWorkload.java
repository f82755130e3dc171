package conclave.recipes;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.simulator.ClientMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Processes that change znodes below one path. In the end, the caches and watches of all processes
 * agree with the server.
 */
final class CacheWorkload extends SimulatedWorkload {
  static final String PATH = "/copied";
  private static final String WATCHED = PATH + "/n0";
  private static final int REQUIRED_AFTER_FAULTS = 3;

  private final Map<Integer, Cache> caches = new HashMap<>();

  /**
   * The znode's last transaction that each process has seen by one-shot watches; 0 without a znode.
   */
  private final Map<Integer, Long> watched = new HashMap<>();

  private @Nullable Map<String, Long> serverState;
  private boolean reading;

  CacheWorkload(int machines, int members) {
    super(machines, members);
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    Cache cache = client.cache(PATH, Cache.Depth.TREE);
    caches.put(machine.number(), cache);
    cache.start();
    watch(machine, client);
    change(machine, client);
  }

  private void watch(ClientMachine machine, ConclaveClient client) {
    client
        .existsAndWatch(WATCHED)
        .whenComplete((found, failure) -> {
          if (found == null) {
            if (!client.isEnded()) {
              later(machine, 500, () -> watch(machine, client));
            }
            return;
          }
          watched.put(machine.number(), found.value().map(stat -> stat.mzxid()).orElse(0L));
          found.event().whenComplete((event, lost) -> watch(machine, client));
        });
  }

  private void change(ClientMachine machine, ConclaveClient client) {
    if (client.isEnded() || user(machine).doneAfterFaults >= REQUIRED_AFTER_FAULTS) {
      return;
    }
    String parent = PATH + "/n" + machine.random().nextInt(3);
    String path = machine.random().nextBoolean() ? parent : parent + "/n";
    CompletableFuture<?> changing =
        switch (machine.random().nextInt(4)) {
          case 0 -> client.deleteTree(path);
          case 1 -> client.setData(path, new byte[1], ConclaveClient.ANY_VERSION);
          default ->
              client
                  .ensurePath(Paths.parent(path))
                  .thenCompose(made -> client.create(path, null, CreateMode.PERSISTENT));
        };
    changing.whenComplete((done, failure) -> {
      if (failure == null && isHealed()) {
        user(machine).doneAfterFaults++;
      }
      later(machine, 1_000, () -> change(machine, client));
    });
  }

  @Override
  public void ended(ClientMachine machine) {
    super.ended(machine);
    caches.remove(machine.number());
    watched.remove(machine.number());
  }

  @Override
  public String missing() {
    if (users.stream().anyMatch(user -> user.doneAfterFaults < REQUIRED_AFTER_FAULTS)) {
      return "a process can't change any znode";
    }
    Map<String, Long> now = serverState;
    if (now == null) {
      read();
      return "the znodes were not read";
    }
    String wrong = wrong(now);
    if (!wrong.isEmpty()) {
      // A change may have been in flight.
      serverState = null;
    }
    return wrong;
  }

  private void read() {
    ConclaveClient reader = users.get(0).client;
    if (reading || reader == null) {
      return;
    }
    reading = true;
    Map<String, Long> found = new TreeMap<>();
    reader
        .within(Duration.ofSeconds(10))
        .sync(PATH)
        .thenCompose(synced -> collect(reader, PATH, found))
        .whenComplete((all, failure) -> {
          reading = false;
          serverState = failure == null ? found : null;
        });
  }

  private static CompletableFuture<Void> collect(
      ConclaveClient reader, String path, Map<String, Long> into) {
    return reader
        .getData(path)
        .thenCompose(node -> {
          if (!node.isDone()) {
            return CompletableFuture.completedFuture(null);
          }
          into.put(path, node.orThrow().stat().mzxid());
          return reader
              .getChildren(path)
              .thenCompose(children ->
                  CompletableFuture.allOf(
                      children.orThrow().names().stream()
                          .map(name -> collect(reader, Paths.child(path, name), into))
                          .toArray(CompletableFuture<?>[]::new)));
        });
  }

  private String wrong(Map<String, Long> all) {
    for (Map.Entry<Integer, Cache> each : caches.entrySet()) {
      Map<String, Long> copied = new TreeMap<>();
      each.getValue().nodes().forEach((path, node) -> copied.put(path, node.stat().mzxid()));
      if (!copied.equals(all)) {
        return "the cache of process " + each.getKey() + " has " + copied + " instead of " + all;
      }
    }
    long newest = all.getOrDefault(WATCHED, 0L);
    for (Map.Entry<Integer, Long> each : watched.entrySet()) {
      if (each.getValue() != newest) {
        return "process "
            + each.getKey()
            + " has seen "
            + each.getValue()
            + " instead of "
            + newest;
      }
    }
    return caches.size() == users.size() ? "" : "a process has no cache";
  }

  @Override
  public String toString() {
    return "caches=" + caches.size();
  }
}
