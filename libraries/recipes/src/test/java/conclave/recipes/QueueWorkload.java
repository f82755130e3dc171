package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.simulator.ClientMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Processes that offer items to one queue and take them. No item is returned twice, and none is
 * lost unless the process that took it has died.
 */
final class QueueWorkload extends SimulatedWorkload {
  static final String PATH = "/passed";
  private static final int REQUIRED_AFTER_FAULTS = 3;

  /** The recipe under test. */
  interface Recipe {
    Ends open(ConclaveClient client);
  }

  /** Offers and takes items of the queue under test. */
  interface Ends {
    CompletableFuture<Void> offer(byte[] item);

    /** Takes an item; completes when it is processed. */
    CompletableFuture<Taken> take(ClientMachine machine);
  }

  /**
   * An item that was taken.
   *
   * @param certain false if the item may be taken again
   */
  record Taken(byte[] item, boolean certain) {}

  /** The operations of one process in progress. */
  private static final class InProgress {
    int offering;
    boolean taking;
    int offered;
  }

  private final Recipe recipe;
  private final Map<Integer, InProgress> inProgress = new HashMap<>();
  private final Set<String> offered = new HashSet<>();
  private final Set<String> acknowledged = new HashSet<>();
  private final Set<String> taken = new HashSet<>();
  private final Set<String> perhapsDone = new HashSet<>();
  private int perhapsTaken;

  QueueWorkload(int machines, int members, Recipe recipe) {
    super(machines, members);
    this.recipe = recipe;
  }

  static Ends ends(Queue queue) {
    return new Ends() {
      @Override
      public CompletableFuture<Void> offer(byte[] item) {
        return queue.offer(item);
      }

      @Override
      public CompletableFuture<Taken> take(ClientMachine machine) {
        return queue.take().thenApply(item -> new Taken(item, true));
      }
    };
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    Ends ends = recipe.open(client);
    inProgress.put(machine.number(), new InProgress());
    offer(machine, client, ends);
    take(machine, client, ends);
  }

  private void offer(ClientMachine machine, ConclaveClient client, Ends ends) {
    if (client.isEnded() || user(machine).doneAfterFaults >= REQUIRED_AFTER_FAULTS) {
      return;
    }
    InProgress own = inProgress.get(machine.number());
    String item = machine.number() + "-" + machine.process() + "-" + own.offered++;
    offered.add(item);
    own.offering++;
    ends.offer(item.getBytes(UTF_8))
        .whenComplete((done, failure) -> {
          own.offering--;
          if (failure != null && !client.isEnded()) {
            failed(machine, "offers don't fail", failure);
          } else if (failure == null) {
            machine.log(() -> "has offered " + item);
            acknowledged.add(item);
            if (isHealed()) {
              user(machine).doneAfterFaults++;
            }
          }
        });
    later(machine, 1_000, () -> offer(machine, client, ends));
  }

  private void take(ClientMachine machine, ConclaveClient client, Ends ends) {
    if (client.isEnded()) {
      return;
    }
    InProgress own = inProgress.get(machine.number());
    own.taking = true;
    ends.take(machine)
        .whenComplete((got, failure) -> {
          own.taking = false;
          if (got != null) {
            took(machine, new String(got.item(), UTF_8), got.certain());
          } else if (failure != null && !client.isEnded()) {
            failed(machine, "takes don't fail", failure);
          }
          later(machine, 600, () -> take(machine, client, ends));
        });
  }

  private void took(ClientMachine machine, String item, boolean certain) {
    machine.log(() -> "has taken " + item);
    if (!offered.contains(item)) {
      machine.fail("every taken item was offered", item);
    }
    if (!certain) {
      perhapsDone.add(item);
    } else if (!taken.add(item)) {
      machine.fail("no item is taken twice", item);
    }
  }

  @Override
  public void ended(ClientMachine machine) {
    super.ended(machine);
    InProgress last = inProgress.remove(machine.number());
    if (last != null && last.taking) {
      perhapsTaken++;
    }
  }

  @Override
  public String missing() {
    for (User user : users) {
      if (user.doneAfterFaults < REQUIRED_AFTER_FAULTS) {
        return "a process can't offer";
      }
    }
    Set<String> lost = new HashSet<>(acknowledged);
    lost.removeAll(taken);
    lost.removeAll(perhapsDone);
    return lost.size() > perhapsTaken ? "lost=" + lost + " of " + this : "";
  }

  @Override
  public String toString() {
    return "acknowledged="
        + acknowledged.size()
        + " taken="
        + taken.size()
        + " perhapsTaken="
        + perhapsTaken;
  }
}
