package conclave.failover;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A service that starts as a standby, and executes requests in random order. */
final class SimulatedService {
  private static final int LATEST_PROMOTION_MS = 10_000;

  private final SimulatedWorld world;
  private final String name;
  boolean up = true;
  boolean hung;
  boolean active;

  /** Whether the service has restarted since the last health check. */
  private boolean restarted;

  /**
   * The number of process starts and completed activations. Each of them cancels pending
   * promotions.
   */
  private int promotionsEnded;

  /** Unread requests in the service's socket, which are lost with its process. */
  private final List<Runnable> unread = new ArrayList<>();

  SimulatedService(SimulatedWorld world, String name) {
    this.world = world;
    this.name = name;
  }

  boolean acts() {
    return up && !hung && active;
  }

  boolean isWell() {
    return up && !hung;
  }

  ServiceState role() {
    return !isWell() ? ServiceState.UNKNOWN : active ? ServiceState.ACTIVE : ServiceState.STANDBY;
  }

  /** Changes the role of the service, and then runs {@code done}. */
  void receive(boolean toActive, Runnable done) {
    if (hung) {
      unread.add(() -> receive(toActive, done));
      return;
    }
    active = toActive;
    promotionsEnded += toActive ? 1 : 0;
    world.activations += toActive ? 1 : 0;
    world.note(name, "service is", toActive ? "ACTIVE" : "standby");
    world.after(world.upTo(20), done);
  }

  /** Makes the service active after a delay, even if it becomes standby meanwhile. */
  void promoteLate() {
    int begun = promotionsEnded;
    world.note(name, "service begins a slow promotion");
    world.after(
        world.upTo(LATEST_PROMOTION_MS),
        () -> {
          if (begun == promotionsEnded) {
            receive(true, () -> {});
          }
        });
  }

  void kill() {
    if (up) {
      promotionsEnded++;
      world.note(name, "service is killed");
      up = false;
      hung = false;
      active = false;
      unread.clear();
    }
  }

  void hang() {
    if (up && !hung) {
      world.note(name, "service hangs");
      hung = true;
    }
  }

  void move() {
    if (hung) {
      world.note(name, "service continues");
      hung = false;
      List<Runnable> waiting = new ArrayList<>(unread);
      unread.clear();
      Collections.shuffle(waiting, world.random);
      waiting.forEach(Runnable::run);
    }
  }

  void revive() {
    if (!up) {
      world.note(name, "service starts, as standby");
      up = true;
      restarted = true;
    }
  }

  /**
   * Returns the health. A check always notices a restart here. In reality, a controller without
   * reported roles misses a restart between two checks, and then no node is active.
   */
  HealthState check() {
    boolean seen = !restarted || world.rolesAreReported;
    restarted = false;
    return isWell() && seen ? HealthState.SERVICE_HEALTHY : HealthState.SERVICE_NOT_RESPONDING;
  }
}
