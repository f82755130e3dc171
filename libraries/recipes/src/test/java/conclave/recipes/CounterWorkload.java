package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.simulator.ClientMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Processes that increment one counter. No sum may be returned twice, and in the end the counter is
 * the sum of all increments.
 */
final class CounterWorkload extends SimulatedWorkload {
  static final String PATH = "/counted";
  private static final int REQUIRED_AFTER_FAULTS = 3;

  /** The recipe under test: adds 1 and returns the sum. */
  interface Recipe {
    Supplier<CompletableFuture<Long>> open(ConclaveClient client);
  }

  private final Recipe recipe;
  private final Set<Long> sums = new HashSet<>();
  private final Map<Integer, Integer> pending = new HashMap<>();
  private int acknowledged;
  private int unknown;
  private boolean reading;
  private @Nullable Long last;

  CounterWorkload(int machines, int members, Recipe recipe) {
    super(machines, members);
    this.recipe = recipe;
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    count(machine, client, recipe.open(client));
  }

  private void count(
      ClientMachine machine, ConclaveClient client, Supplier<CompletableFuture<Long>> add) {
    if (client.isEnded() || user(machine).doneAfterFaults >= REQUIRED_AFTER_FAULTS) {
      return;
    }
    int burst = 1 + machine.random().nextInt(3);
    for (int i = 0; i < burst; i++) {
      pending.merge(machine.number(), 1, Integer::sum);
      add.get().whenComplete((sum, failure) -> added(machine, client, sum, failure));
    }
    later(machine, 500, () -> count(machine, client, add));
  }

  private void added(
      ClientMachine machine,
      ConclaveClient client,
      @Nullable Long sum,
      @Nullable Throwable failure) {
    pending.merge(machine.number(), -1, Integer::sum);
    if (sum == null) {
      if (!client.isEnded()) {
        failed(machine, "increments don't fail", failure);
      }
      unknown++;
      return;
    }
    acknowledged++;
    machine.log(() -> "counts " + sum);
    if (!sums.add(sum)) {
      machine.fail("each sum is returned once", "sum=" + sum);
    }
    if (isHealed()) {
      user(machine).doneAfterFaults++;
    }
  }

  @Override
  public void ended(ClientMachine machine) {
    super.ended(machine);
    Integer lost = pending.remove(machine.number());
    unknown += lost == null ? 0 : lost;
  }

  @Override
  public String missing() {
    for (User user : users) {
      if (user.doneAfterFaults < REQUIRED_AFTER_FAULTS) {
        return "a process can't increment";
      }
    }
    if (pending.values().stream().anyMatch(count -> count > 0)) {
      return "unanswered increments: " + pending;
    }
    ConclaveClient reader = users.get(0).client;
    Long sum = last;
    if (sum == null) {
      if (!reading && reader != null) {
        reading = true;
        reader
            .sync(PATH)
            .thenCompose(synced -> new Counter(reader, PATH).get())
            .whenComplete((value, failure) -> {
              reading = false;
              last = value;
            });
      }
      return "the counter was not read";
    }
    return sum < acknowledged || sum > acknowledged + unknown ? toString() : "";
  }

  @Override
  public String toString() {
    return "sum=" + last + " acknowledged=" + acknowledged + " unknown=" + unknown;
  }
}
