package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.simulator.ClientMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Processes that wait at a series of barriers, which the first process raises and removes. No
 * process passes a barrier that was already raised when the process arrived and whose removal has
 * not begun.
 */
final class BarrierWorkload extends SimulatedWorkload {
  private static final String PATH = "/gates/gate-";
  private static final int REQUIRED_AFTER_FAULTS = 2;

  /** The recipe under test: waits until the barrier is removed. */
  interface Recipe {
    CompletableFuture<Void> pass(ConclaveClient client, String path);
  }

  private static final class Gate {
    boolean up;
    boolean removing;
  }

  private final Recipe recipe;
  private final List<Gate> gates = new ArrayList<>(List.of(new Gate()));
  private int passed;
  private int waited;

  BarrierWorkload(int machines, int members, Recipe recipe) {
    super(machines, members);
    this.recipe = recipe;
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    if (machine.number() == 0) {
      keep(machine, client);
    } else {
      approach(machine, client);
    }
  }

  /** After a restart, the machine's next process continues with the current barrier. */
  private void keep(ClientMachine machine, ConclaveClient client) {
    int number = gates.size() - 1;
    Gate gate = gates.get(number);
    Barrier barrier = new Barrier(client, PATH + number);
    if (gate.removing) {
      remove(machine, client, gate, barrier);
      return;
    }
    barrier
        .raise()
        .whenComplete((done, failure) -> {
          if (failure == null) {
            gate.up = true;
            machine.log(() -> "has raised gate " + number);
            later(machine, 2_000, () -> remove(machine, client, gate, barrier));
          } else if (!client.isEnded()) {
            failed(machine, "raising a barrier doesn't fail", failure);
          }
        });
  }

  private void remove(ClientMachine machine, ConclaveClient client, Gate gate, Barrier barrier) {
    gate.removing = true;
    barrier
        .remove()
        .whenComplete((done, failure) -> {
          if (failure == null) {
            machine.log(() -> "has removed gate " + (gates.size() - 1));
            if (isHealed()) {
              user(machine).doneAfterFaults++;
            }
            gates.add(new Gate());
            later(machine, 300, () -> keep(machine, client));
          } else if (!client.isEnded()) {
            failed(machine, "removing a barrier doesn't fail", failure);
          }
        });
  }

  private void approach(ClientMachine machine, ConclaveClient client) {
    if (client.isEnded()) {
      return;
    }
    int number = gates.size() - 1;
    Gate gate = gates.get(number);
    boolean wasUp = gate.up && !gate.removing;
    recipe
        .pass(client, PATH + number)
        .whenComplete((done, failure) -> {
          if (failure == null) {
            machine.log(() -> "passes gate " + number);
            passed++;
            if (wasUp) {
              waited++;
              if (!gate.removing) {
                machine.fail("no process passes a raised barrier", machine + " gate=" + number);
              }
              if (isHealed()) {
                user(machine).doneAfterFaults++;
              }
            }
            later(machine, 500, () -> approach(machine, client));
          } else if (!client.isEnded()) {
            failed(machine, "waiting at a barrier doesn't fail", failure);
          }
        });
  }

  @Override
  public String missing() {
    boolean all = users.stream().allMatch(user -> user.doneAfterFaults >= REQUIRED_AFTER_FAULTS);
    return all ? "" : "a process has passed too few barriers";
  }

  @Override
  public String toString() {
    return "passed=" + passed + " waited=" + waited;
  }
}
