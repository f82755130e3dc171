package conclave.replica.tracking;

import conclave.protocol.Request;
import conclave.replica.ReplicaState;
import conclave.state.Caller;
import conclave.state.Sweep;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/** Ends silent sessions, and deletes empty containers and expired TTL znodes. */
public final class ExpiryTimer {
  private final ReplicaState replica;
  private final SessionTable sessions;
  private final BiConsumer<Caller, Request> requests;
  private final ActivityReports reports;
  private final LongSupplier lastOrderedZxid;
  private final ExpiryPace pace;
  private long nextExpiryMs;
  private long nextCollectionMs;
  private Sweep sweep = new Sweep(0, 0);
  private long nextStepMs = Long.MIN_VALUE;

  /**
   * @param requests executes this server's own requests
   */
  public ExpiryTimer(
      ReplicaState replica,
      SessionTable sessions,
      BiConsumer<Caller, Request> requests,
      LongSupplier lastOrderedZxid,
      ActivityReports reports) {
    this.lastOrderedZxid = lastOrderedZxid;
    this.pace = new ExpiryPace(replica);
    this.reports = reports;
    this.replica = replica;
    this.sessions = sessions;
    this.requests = requests;
    this.nextExpiryMs = replica.nowMs() + replica.config.tickTimeMs();
    this.nextCollectionMs = replica.nowMs() + replica.config.collectionIntervalMs();
  }

  public long nextWakeMs() {
    return pace.isWaiting()
        ? Long.MAX_VALUE
        : Math.min(nextExpiryMs, sweep.isDone() ? nextCollectionMs : nextStepMs);
  }

  public void tick() {
    long nowMs = replica.nowMs();
    if (nowMs >= nextExpiryMs && !pace.isWaiting()) {
      LongPredicate isLast = id -> pace.add(1 + replica.state().ephemeralCount(id));
      sessions.timeouts.expire(reports, isLast).forEach(this::expire);
      pace.ordered(lastOrderedZxid.getAsLong());
      int pauseMs = sessions.timeouts.hasExpired() ? 1 : replica.config.tickTimeMs() / 2;
      nextExpiryMs = nowMs + Math.max(1, pauseMs);
    }
    if (sweep.isDone() && nowMs >= nextCollectionMs) {
      nextCollectionMs = nowMs + replica.config.collectionIntervalMs();
      sweep =
          new Sweep(replica.config.collectionsPerRun(), replica.config.maxNeverUsedIntervalMs());
    }
    if (!sweep.isDone() && nowMs >= nextStepMs && !pace.isWaiting()) {
      nextStepMs = nowMs + 1;
      for (Request.DeleteContainer delete : replica.state().collectable(sweep, replica.wallMs())) {
        requests.accept(new Caller(0, 0, List.of()), delete);
        pace.add(1);
      }
      pace.ordered(lastOrderedZxid.getAsLong());
    }
  }

  /** Ends a global session. */
  public void expire(long id) {
    replica.host.sessionExpired(id);
    requests.accept(new Caller(id, 0, List.of()), new Request.CloseSession());
  }
}
