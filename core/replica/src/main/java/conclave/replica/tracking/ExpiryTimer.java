package conclave.replica.tracking;

import conclave.protocol.Request;
import conclave.replica.ReplicaState;
import conclave.state.Caller;
import conclave.state.Sweep;
import java.util.List;
import java.util.function.BiConsumer;

/** Ends silent sessions, and deletes empty containers and expired TTL znodes. */
public final class ExpiryTimer {
  private final ReplicaState replica;
  private final SessionTable sessions;
  private final BiConsumer<Caller, Request> requests;
  private final ActivityReports reports;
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
      ActivityReports reports) {
    this.reports = reports;
    this.replica = replica;
    this.sessions = sessions;
    this.requests = requests;
    this.nextExpiryMs = replica.nowMs() + replica.config.tickTimeMs();
    this.nextCollectionMs = replica.nowMs() + replica.config.collectionIntervalMs();
  }

  public long nextWakeMs() {
    return Math.min(nextExpiryMs, sweep.isDone() ? nextCollectionMs : nextStepMs);
  }

  public void tick() {
    long nowMs = replica.nowMs();
    if (nowMs >= nextExpiryMs) {
      for (long id : sessions.timeouts.expire(reports)) {
        replica.host.sessionExpired(id);
        requests.accept(new Caller(id, 0, List.of()), new Request.CloseSession());
      }
      int pauseMs = sessions.timeouts.hasExpired() ? 1 : replica.config.tickTimeMs() / 2;
      nextExpiryMs = nowMs + Math.max(1, pauseMs);
    }
    if (sweep.isDone() && nowMs >= nextCollectionMs) {
      nextCollectionMs = nowMs + replica.config.collectionIntervalMs();
      sweep =
          new Sweep(replica.config.collectionsPerRun(), replica.config.maxNeverUsedIntervalMs());
    }
    if (!sweep.isDone() && nowMs >= nextStepMs) {
      nextStepMs = nowMs + 1;
      for (Request.DeleteContainer delete : replica.state().collectable(sweep, replica.wallMs())) {
        requests.accept(new Caller(0, 0, List.of()), delete);
      }
    }
  }
}
