package conclave.replica;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The current {@link Conflict}s of a member. Logs each once, and paces the retries. */
final class Conflicts {
  /** Servers in a conflict repeat their votes and their connections more often than this. */
  private static final long LIFETIME_MS = 150_000;

  /** Observers outside of the configuration choose their ids. */
  private static final int MAX_SERVERS = 64;

  private static final int MAX_RETRY_TICKS = 8;

  private record Seen(Conflict conflict, long atMs) {}

  private final ReplicaContext context;
  private final Map<Long, Seen> byServer = new TreeMap<>();
  private volatile List<Conflict> view = List.of();
  private int retryTicks = 1;
  private long doubtsSinceMs = Long.MAX_VALUE;

  Conflicts(ReplicaContext context) {
    this.context = context;
  }

  void report(Conflict conflict) {
    Seen before = byServer.get(conflict.server());
    if (before == null && byServer.size() >= MAX_SERVERS) {
      return;
    }
    byServer.put(conflict.server(), new Seen(conflict, context.nowMs()));
    publish();
    if (before == null || before.conflict.kind() != conflict.kind()) {
      context.host.warn(conflict.description() + " " + conflict.advice());
    }
  }

  /** That server has stopped, or works with this member. */
  void end(long server) {
    if (byServer.remove(server) != null) {
      publish();
    }
  }

  /** This member belongs to a quorum. Its leader reports the servers that don't fit. */
  void endAll() {
    retrySoon();
    doubtsSinceMs = Long.MAX_VALUE;
    byServer.values().removeIf(seen -> seen.conflict.kind() != Conflict.Kind.ENSEMBLE);
    publish();
  }

  void expire() {
    if (byServer.values().removeIf(seen -> context.nowMs() - seen.atMs > LIFETIME_MS)) {
      publish();
    }
  }

  private void publish() {
    view = byServer.values().stream().map(Seen::conflict).toList();
  }

  /** Whether this member may be the one with the wrong data. */
  boolean concernData() {
    return !view.isEmpty() && view.stream().anyMatch(each -> each.kind() != Conflict.Kind.VERSION);
  }

  /** Any thread. */
  List<Conflict> all() {
    return view;
  }

  /** How long this member ignores the candidates that it has refused, if it finds no leader. */
  long retryDelayMs() {
    return (long) retryTicks * context.config.tickTimeMs();
  }

  /** Whether to wait for other candidates: for initLimit after the first call without a leader. */
  boolean doubts() {
    doubtsSinceMs = Math.min(doubtsSinceMs, context.nowMs());
    long limitMs = (long) context.ensemble().initLimitTicks() * context.config.tickTimeMs();
    return context.nowMs() - doubtsSinceMs < limitMs;
  }

  void retried() {
    retryTicks = Math.min(MAX_RETRY_TICKS, 2 * retryTicks);
  }

  void retrySoon() {
    retryTicks = 1;
  }
}
