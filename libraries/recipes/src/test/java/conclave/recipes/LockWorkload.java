package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.MachineClient;
import conclave.protocol.EventType;
import conclave.simulator.ClientMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Processes that compete for a lock or a limited number of leases. Holders write to a resource that
 * checks fencing tokens, and sometimes continue after a loss. Either the recipe reports the loss in
 * time, or the resource refuses the write.
 */
final class LockWorkload extends SimulatedWorkload {
  static final String PATH = "/contended";

  /** The most that a server's clock gains on a client's within a session timeout. */
  private static final Duration CLOCK_MARGIN = Duration.ofMillis(10);

  /** Starts the acquisitions of one process. */
  interface Contender {
    Acquisition next(ClientMachine machine);
  }

  /**
   * @param shared whether other shared holders may hold it at the same time
   */
  record Acquisition(
      boolean shared, CompletableFuture<Held> granted, Supplier<CompletableFuture<Void>> end) {

    static Acquisition of(boolean shared, CompletableFuture<Held> granted) {
      return new Acquisition(
          shared,
          granted,
          () -> {
            return granted.isDone() && !granted.isCompletedExceptionally()
                ? granted.join().release()
                : CompletableFuture.completedFuture(null);
          });
    }
  }

  /** The recipe under test. */
  interface Recipe {
    Contender open(ConclaveClient client, int user);
  }

  private record Claim(Acquisition attempt, Held held) {
    boolean isCertain() {
      return held.isHeld() && held.certainFor().compareTo(CLOCK_MARGIN) > 0;
    }
  }

  private final Recipe recipe;
  private final int permits;
  private final boolean wakesOne;
  private final Map<Integer, Claim> claims = new HashMap<>();
  private final Map<Long, Integer> ownerOfToken = new HashMap<>();
  private long greatestHeldToken;
  private long greatestWritten;
  private int grants;
  private int refusedWrites;
  private boolean blocksThreads;
  private int lossesWhileBlocked;
  private int keptWhileBlocked;

  private final Set<String> deleted = new HashSet<>();
  private int deletionEvents;

  /**
   * @param wakesOne whether a release must notify at most one contender
   */
  LockWorkload(int machines, int members, Recipe recipe, int permits, boolean wakesOne) {
    super(machines, members);
    this.recipe = recipe;
    this.permits = permits;
    this.wakesOne = wakesOne;
  }

  /**
   * Lets a callback of some holders block their client's thread for longer than a session. Half of
   * them also lose their network.
   */
  LockWorkload withBlockedThreads() {
    blocksThreads = true;
    return this;
  }

  int lossesWhileBlocked() {
    return lossesWhileBlocked;
  }

  int keptWhileBlocked() {
    return keptWhileBlocked;
  }

  int grants() {
    return grants;
  }

  int refusedWrites() {
    return refusedWrites;
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    want(machine, client, recipe.open(client, machine.number()));
  }

  @Override
  public void ended(ClientMachine machine) {
    super.ended(machine);
    claims.remove(machine.number());
  }

  private void want(ClientMachine machine, ConclaveClient client, Contender door) {
    later(
        machine,
        300,
        () -> {
          if (client.isEnded()) {
            return;
          }
          Acquisition attempt = door.next(machine);
          if (!isHealed() && machine.random().nextInt(4) == 0) {
            later(machine, 3_000, () -> attempt.granted().cancel(false));
          }
          attempt
              .granted()
              .whenComplete((held, failure) ->
                  guarded(machine, () -> decided(machine, client, door, attempt, failure)));
        });
  }

  private void decided(
      ClientMachine machine,
      ConclaveClient client,
      Contender door,
      Acquisition attempt,
      @Nullable Throwable failure) {
    if (failure != null) {
      if (!attempt.granted().isCancelled() && !client.isEnded()) {
        failed(machine, "acquisitions don't fail", failure);
      }
      attempt.end().get().whenComplete((left, why) -> want(machine, client, door));
      return;
    }
    Held held = attempt.granted().join();
    machine.log(() -> "acquired with token " + Long.toHexString(held.token()));
    grants++;
    if (isHealed()) {
      user(machine).doneAfterFaults++;
    }
    Integer before = ownerOfToken.putIfAbsent(held.token(), machine.number());
    if (before != null) {
      machine.fail("each token is granted once", "token=" + held.token() + " to=" + before);
    }
    claims.put(machine.number(), new Claim(attempt, held));
    if (permits == 1 && !attempt.shared() && held.isHeld()) {
      if (held.token() < greatestHeldToken) {
        machine.fail("tokens grow", "token=" + held.token() + " greatest=" + greatestHeldToken);
      }
    }
    if (held.isHeld()) {
      greatestHeldToken = Math.max(greatestHeldToken, held.token());
    }
    if (blocksThreads && !isHealed() && held.isHeld() && machine.random().nextInt(3) == 0) {
      Duration time = Duration.ofMillis(client.sessionTimeoutMs() * 3L / 2);
      MachineClient.block(client, time);
      if (machine.random().nextBoolean()) {
        later(machine, 2_000, () -> MachineClient.cutOff(client, time));
      }
      new BlockedHolder(machine, held, time, () -> stay(machine, client, door, attempt, held, 1))
          .step();
      return;
    }
    int steps = machine.random().nextInt(machine.random().nextInt(4) == 0 ? 80 : 12);
    stay(machine, client, door, attempt, held, 1 + steps);
  }

  private void stay(
      ClientMachine machine,
      ConclaveClient client,
      Contender door,
      Acquisition attempt,
      Held held,
      int steps) {
    look(machine);
    if (held.isHeld() || machine.random().nextInt(3) == 0) {
      // If the machine pauses now, the write is sent after the pause.
      later(machine, 20, () -> write(held.token()));
    }
    boolean over = steps == 0 || held.lost().isDone();
    if (!over) {
      later(machine, 150, () -> stay(machine, client, door, attempt, held, steps - 1));
      return;
    }
    claims.remove(machine.number());
    machine.log(() -> "releases token " + Long.toHexString(held.token()));
    CompletableFuture<Void> out = attempt.end().get();
    if (machine.random().nextBoolean()) {
      want(machine, client, door);
    } else {
      out.whenComplete((left, failure) -> want(machine, client, door));
    }
  }

  /** Another thread of a holder whose client's thread is blocked. */
  private final class BlockedHolder {
    private static final int STEP_MS = 20;

    private final ClientMachine machine;
    private final Held held;
    private final long untilNanos;
    private final Runnable afterwards;
    private long lastStepNanos;
    private boolean hasPaused;
    private boolean wasUncertain;

    BlockedHolder(ClientMachine machine, Held held, Duration time, Runnable afterwards) {
      this.machine = machine;
      this.held = held;
      this.lastStepNanos = machine.nanoTime();
      this.untilNanos = lastStepNanos + time.toNanos();
      this.afterwards = afterwards;
    }

    void step() {
      look(machine);
      long now = machine.nanoTime();
      // A paused process can't notice the loss in time; its token protects the resource.
      hasPaused |= now - lastStepNanos > Duration.ofMillis(2 * STEP_MS).toNanos();
      lastStepNanos = now;
      if (held.lost().isDone()) {
        lossesWhileBlocked++;
        afterwards.run();
      } else if (now - untilNanos >= 0) {
        keptWhileBlocked += held.isHeld() ? 1 : 0;
        afterwards.run();
      } else if (wasUncertain && !hasPaused) {
        machine.fail("a lock is lost when its session may have expired", "token=" + held.token());
      } else {
        wasUncertain = held.certainFor().isZero();
        machine.after(Duration.ofMillis(STEP_MS).toNanos(), () -> guarded(machine, this::step));
      }
    }
  }

  /** Checks that no more processes than permitted are certain to hold the lock at this moment. */
  private void look(ClientMachine machine) {
    Claim own = claims.get(machine.number());
    if (own == null || !own.isCertain()) {
      return;
    }
    int inside = 0;
    for (Claim claim : claims.values()) {
      boolean counts = claim.equals(own) || !(claim.attempt().shared() && own.attempt().shared());
      if (counts && claim.isCertain()) {
        inside++;
      }
    }
    if (inside > permits) {
      machine.fail("no more holders than permitted", "inside=" + inside + " claims=" + claims);
    }
  }

  /** The resource is on another machine: a write may arrive after its sender has lost the lock. */
  private void write(long token) {
    if (permits > 1) {
      return;
    }
    if (token < greatestWritten) {
      refusedWrites++;
    } else {
      greatestWritten = token;
    }
  }

  @Override
  public String toString() {
    return "grants=" + grants + " refusedWrites=" + refusedWrites;
  }

  @Override
  public void notified(ClientMachine machine, EventType type, String path) {
    if (type == EventType.NODE_DELETED && path.startsWith(PATH + "/")) {
      deleted.add(path);
      deletionEvents++;
      // Each deletion notifies the znode's owner and the next contender.
      if (wakesOne && deletionEvents > 2.2 * deleted.size() + 20) {
        machine.fail(
            "a release notifies one contender",
            "events=" + deletionEvents + " deleted=" + deleted.size());
      }
    }
  }

  @Override
  public String missing() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < users.size(); i++) {
      if (users.get(i).doneAfterFaults < 2) {
        text.append("user ").append(i).append(" was granted too rarely; ");
      }
    }
    return text.toString();
  }
}
