package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.SessionState;
import conclave.simulator.ClientMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Processes that share the partitions of a topic. No two processes work on a partition while both
 * are certain to own it. In the end, every partition has an owner.
 */
final class PartitionWorkload extends SimulatedWorkload {
  private static final String PATH = "/shared";
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 7;
  private static final Duration CLOCK_MARGIN = Duration.ofMillis(10);

  /** The partitions and tokens of each machine's process. */
  private final Map<Integer, Map<Partition, Long>> working = new HashMap<>();

  private final Map<Partition, Long> greatest = new HashMap<>();
  private int assignments;

  PartitionWorkload(int machines, int members) {
    super(machines, members);
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    PartitionGroup group = new PartitionGroup(client, PATH);
    String id = "user-" + machine.number() + "-" + machine.process();
    working.put(machine.number(), new TreeMap<>());
    group
        .declareTopic(TOPIC, PARTITIONS)
        .thenCompose(declared -> group.join(id, new Worker(machine, client)))
        .whenComplete((consumer, failure) -> {
          if (failure != null && !client.isEnded()) {
            later(machine, 500, () -> work(machine, client));
          }
        });
  }

  /** Works on assigned partitions and reports them to the judge. */
  private final class Worker implements PartitionConsumer.Listener {
    private final ClientMachine machine;
    private final ConclaveClient client;

    Worker(ClientMachine machine, ConclaveClient client) {
      this.machine = machine;
      this.client = client;
    }

    private Map<Partition, Long> own() {
      return working.computeIfAbsent(machine.number(), number -> new TreeMap<>());
    }

    @Override
    public void assigned(Partition partition, long token) {
      machine.log(() -> "works on " + partition + " with token " + Long.toHexString(token));
      assignments++;
      own().put(partition, token);
      if (isCertain(client)) {
        judge(machine, partition, token);
      }
    }

    @Override
    public CompletableFuture<Void> revoked(Partition partition) {
      CompletableFuture<Void> finished = new CompletableFuture<>();
      later(
          machine,
          200,
          () -> {
            machine.log(() -> "has released " + partition);
            own().remove(partition);
            finished.complete(null);
          });
      return finished;
    }

    @Override
    public void lost(Partition partition) {
      machine.log(() -> "has lost " + partition);
      own().remove(partition);
    }
  }

  private static boolean isCertain(ConclaveClient client) {
    return client.state() == SessionState.CONNECTED
        && client.certainFor().compareTo(CLOCK_MARGIN) > 0;
  }

  private void judge(ClientMachine machine, Partition partition, long token) {
    Long before = greatest.put(partition, token);
    if (before != null && before >= token) {
      machine.fail("tokens grow", partition + " token=" + token + " before=" + before);
    }
    working.forEach((other, partitions) -> {
      ConclaveClient client = users.get(other).client;
      if (other != machine.number()
          && partitions.containsKey(partition)
          && client != null
          && isCertain(client)) {
        machine.fail(
            "a partition has one owner",
            partition + " is owned by " + other + " and " + machine.number());
      }
    });
  }

  @Override
  public void ended(ClientMachine machine) {
    super.ended(machine);
    working.remove(machine.number());
  }

  @Override
  public String missing() {
    Map<Partition, Integer> workers = new TreeMap<>();
    working
        .values()
        .forEach(all -> all.keySet().forEach(one -> workers.merge(one, 1, Integer::sum)));
    boolean each =
        workers.size() == PARTITIONS && workers.values().stream().allMatch(count -> count == 1);
    boolean fair =
        working.values().stream().allMatch(all -> all.size() <= PARTITIONS / users.size() + 1);
    return each && fair && working.size() == users.size() ? "" : "working=" + working;
  }

  @Override
  public String toString() {
    return "assignments=" + assignments;
  }
}
