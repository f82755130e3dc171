package conclave.failover;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The lock, the breadcrumb and the sessions of a {@link SimulatedWorld}. */
final class SimulatedEnsemble {
  static final int TIMEOUT_MS = 6_000;

  private final SimulatedWorld world;
  private final Map<Long, Session> sessions = new HashMap<>();
  private long zxid = 0x100;
  private Znode lock;
  private Znode breadcrumb;

  /** A session, which outlives the process of its controller until it expires. */
  final class Session {
    final long id;
    final SimulatedNode node;
    final int generation;
    final int life;
    long heardMs;
    boolean watching;
    boolean over;

    private Session(SimulatedNode node, int generation) {
      this.node = node;
      this.generation = generation;
      id = ++zxid;
      life = node.life;
      heardMs = world.nowMs;
      sessions.put(id, this);
      world.after(TIMEOUT_MS, this::expireMaybe);
    }

    private void expireMaybe() {
      if (over) {
        return;
      }
      long idleMs = world.nowMs - heardMs;
      if (idleMs >= TIMEOUT_MS) {
        world.note("session of", node.name, "has expired");
        end();
      } else {
        // Servers check sessions once per tick, so a session expires up to a tick late.
        world.after(TIMEOUT_MS - idleMs + world.random.nextInt(TIMEOUT_MS / 3), this::expireMaybe);
      }
    }

    void end() {
      over = true;
      sessions.remove(id);
      if (lock != null && lock.owner() == id) {
        lock = null;
        fireWatches();
      }
    }
  }

  SimulatedEnsemble(SimulatedWorld world) {
    this.world = world;
  }

  Session open(SimulatedNode node, int generation) {
    return new Session(node, generation);
  }

  private void fireWatches() {
    for (Session session : List.copyOf(sessions.values())) {
      if (session.watching) {
        session.watching = false;
        session.node.hear(session, new Input.LockChanged(session.generation));
      }
    }
  }

  /** Deletes the lock, as an operator might do by mistake. */
  void deleteLock() {
    if (lock != null) {
      world.note("the lock is deleted");
      lock = null;
      fireWatches();
    }
  }

  /** Deletes the breadcrumb, as an operator does after the named service has stopped for good. */
  void deleteBreadcrumb() {
    breadcrumb = null;
  }

  Input serve(Session session, Action action) {
    int generation = session.generation;
    if (action instanceof Action.CreateLock) {
      if (lock != null) {
        return new Input.LockExists(generation);
      }
      lock = new Znode(++zxid, 0, session.id, session.node.data());
      world.note(session.node.name, "holds the lock, token", lock.czxid());
      fireWatches();
      return new Input.LockCreated(generation, lock.czxid());
    } else if (action instanceof Action.ReadLock read) {
      // getData sets no watch on a missing znode.
      session.watching |= read.watch() && lock != null;
      return new Input.LockSeen(generation, lock);
    } else if (action instanceof Action.DeleteLock delete) {
      if (lock != null && lock.czxid() == delete.czxid()) {
        world.note(session.node.name, "deletes its old lock");
        lock = null;
        fireWatches();
      }
      return new Input.LockDeleted(generation);
    } else if (action instanceof Action.ReadBreadcrumb) {
      return new Input.BreadcrumbSeen(generation, breadcrumb);
    } else if (action instanceof Action.WriteBreadcrumb write) {
      int found = breadcrumb == null ? -1 : breadcrumb.version();
      if (found != write.version()) {
        return new Input.BreadcrumbRefused(generation);
      }
      long created = breadcrumb == null ? ++zxid : breadcrumb.czxid();
      breadcrumb = new Znode(created, found + 1, 0, session.node.data());
      return new Input.BreadcrumbWritten(generation, found + 1);
    } else if (action instanceof Action.DeleteBreadcrumb delete) {
      if (breadcrumb != null && breadcrumb.version() == delete.version()) {
        breadcrumb = null;
      }
      return new Input.BreadcrumbDeleted(generation);
    }
    throw new IllegalStateException("action=" + action);
  }
}
