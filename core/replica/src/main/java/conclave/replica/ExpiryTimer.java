package conclave.replica;

import conclave.protocol.Request;
import conclave.state.Caller;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/** Ends silent sessions, and deletes empty containers and expired TTL znodes. */
final class ExpiryTimer {
  private final ReplicaContext context;
  private final BiConsumer<Caller, Request> requests;
  private final LongPredicate isLate;
  private long nextExpiryMs;
  private long nextCollectionMs;

  /**
   * @param requests executes this server's own requests
   * @param isLate see {@link SessionTable#expire}
   */
  ExpiryTimer(ReplicaContext context, BiConsumer<Caller, Request> requests, LongPredicate isLate) {
    this.isLate = isLate;
    this.context = context;
    this.requests = requests;
    this.nextExpiryMs = context.nowMs() + context.config.tickTimeMs();
    this.nextCollectionMs = context.nowMs() + context.config.collectionIntervalMs();
  }

  long nextWakeMs() {
    return Math.min(nextExpiryMs, nextCollectionMs);
  }

  void tick() {
    long nowMs = context.nowMs();
    if (nowMs >= nextExpiryMs) {
      for (long id : context.sessions.expire(isLate)) {
        context.host.sessionExpired(id);
        requests.accept(new Caller(id, 0, List.of()), new Request.CloseSession());
      }
      int pauseMs = context.sessions.hasExpired() ? 1 : context.config.tickTimeMs() / 2;
      nextExpiryMs = nowMs + Math.max(1, pauseMs);
    }
    if (nowMs >= nextCollectionMs) {
      nextCollectionMs = nowMs + context.config.collectionIntervalMs();
      for (Request.DeleteContainer delete :
          context
              .state()
              .collectable(
                  context.wallMs(),
                  context.config.collectionsPerRun(),
                  context.config.maxNeverUsedIntervalMs())) {
        requests.accept(new Caller(0, 0, List.of()), delete);
      }
    }
  }
}
