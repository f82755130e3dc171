package conclave.recipes;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.MachineClient;
import conclave.protocol.EventType;
import conclave.simulator.ClientMachine;
import conclave.simulator.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Simulated processes with the production client and a recipe, and a judge that checks the recipe's
 * guarantees. Unlike a process, the judge sees the state of all processes at the same moment.
 */
abstract class SimulatedWorkload implements Workload {
  final int members;
  final List<User> users = new ArrayList<>();
  private boolean healed;

  /**
   * @param machines the number of simulated processes
   * @param members the number of servers in the ensemble
   */
  SimulatedWorkload(int machines, int members) {
    this.members = members;
    for (int i = 0; i < machines; i++) {
      users.add(new User());
    }
  }

  /** The judge's record of one machine. */
  static final class User {
    @Nullable ConclaveClient client;

    /** The number of operations completed since the faults ended. */
    int doneAfterFaults;
  }

  /** Starts the work of a process. */
  abstract void work(ClientMachine machine, ConclaveClient client);

  @Override
  public int machines() {
    return users.size();
  }

  boolean isHealed() {
    return healed;
  }

  User user(ClientMachine machine) {
    return users.get(machine.number());
  }

  /**
   * The session timeout is longer than a member takes to notice that it has lost its leader. Until
   * then, the member answers its clients while the leader may expire their sessions. So a client
   * that reaches another member in time learns of the expiry; for other clients see
   * docs/internals/decisions/sessions.md.
   */
  ClientOptions options(SplittableRandom random) {
    return ClientOptions.defaults()
        .withSessionTimeoutMs(6_000 << random.nextInt(2))
        .withConnectTimeoutMs(1_000)
        .withRequestTimeoutMs(3_000 + random.nextInt(5_000))
        .withFirstConnectWithinMs(10_000);
  }

  @Override
  public void start(ClientMachine machine) {
    MachineClient.connect(machine, members, options(machine.random()))
        .whenComplete((client, failure) -> {
          if (client == null) {
            later(machine, 1_000, () -> start(machine));
            return;
          }
          user(machine).client = client;
          machine.log(() -> "has session " + Long.toHexString(client.sessionId()));
          client.onSession(event ->
              machine.log(() -> event.state() + " " + Long.toHexString(event.sessionId())));
          later(machine, 10, () -> work(machine, client));
        });
  }

  @Override
  public void ended(ClientMachine machine) {
    user(machine).client = null;
  }

  @Override
  public void notified(ClientMachine machine, EventType type, String path) {}

  @Override
  public void healed() {
    healed = true;
  }

  @Override
  public void leave(ClientMachine machine) {
    ConclaveClient client = user(machine).client;
    if (client != null) {
      client.closeAsync();
    }
  }

  /**
   * Runs a task on the machine after a random delay of up to {@code aboutMs}, and reports
   * exceptions.
   */
  void later(ClientMachine machine, int aboutMs, Runnable task) {
    machine.after(
        Duration.ofMillis(1 + machine.random().nextInt(aboutMs)).toNanos(),
        () -> guarded(machine, task));
  }

  /** Runs a callback and reports its exception, which a future would swallow. */
  static void guarded(ClientMachine machine, Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      StackTraceElement[] where = e.getStackTrace();
      machine.fail(
          "callbacks throw no exceptions", e + (where.length == 0 ? "" : " at " + where[0]));
    }
  }

  /** A failure of application code. It has no stack trace, since it is thrown very often. */
  static final class NotNow extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotNow() {
      super("not now", null, false, false);
    }
  }

  /** Reports a future that must not fail. */
  static void failed(ClientMachine machine, String promise, @Nullable Throwable failure) {
    machine.fail(promise, machine + ": " + ConclaveException.causeOf(failure));
  }
}
