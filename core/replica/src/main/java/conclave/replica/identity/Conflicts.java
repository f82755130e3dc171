package conclave.replica.identity;

import conclave.replica.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The current {@link Conflict}s of a member. Logs each once. */
public final class Conflicts {
  /** Servers in a conflict repeat their votes and their connections more often than this. */
  private static final long LIFETIME_MS = 150_000;

  /** Observers outside of the configuration choose their ids. */
  private static final int MAX_SERVERS = 64;

  private record Seen(Conflict conflict, long atMs) {}

  private final ReplicaState replica;
  private final Map<Long, Seen> byServer = new TreeMap<>();
  private volatile List<Conflict> view = List.of();
  private Introduction.Mismatch mismatch = Introduction.Mismatch.NONE;
  private long doubtsSinceMs = Long.MAX_VALUE;

  public Conflicts(ReplicaState replica) {
    this.replica = replica;
  }

  public void report(Conflict conflict) {
    Seen before = byServer.get(conflict.server());
    if (before == null && byServer.size() >= MAX_SERVERS) {
      return;
    }
    byServer.put(conflict.server(), new Seen(conflict, replica.nowMs()));
    publish();
    if (before == null || before.conflict.kind() != conflict.kind()) {
      replica.host.warn(conflict.description() + " " + conflict.advice());
    }
  }

  /** That server has stopped, or works with this member. */
  public void end(long server) {
    if (byServer.remove(server) != null) {
      publish();
    }
  }

  /** This member belongs to a quorum. Its leader reports the servers that don't fit. */
  public void endAll() {
    mismatch = Introduction.Mismatch.NONE;
    doubtsSinceMs = Long.MAX_VALUE;
    byServer.values().removeIf(seen -> seen.conflict.kind() != Conflict.Kind.ENSEMBLE);
    publish();
  }

  public void expire() {
    if (byServer.values().removeIf(seen -> replica.nowMs() - seen.atMs > LIFETIME_MS)) {
      publish();
    }
  }

  private void publish() {
    view = byServer.values().stream().map(Seen::conflict).toList();
  }

  /** Whether this member may be the one with the wrong data. */
  public boolean concernData() {
    return !view.isEmpty() && view.stream().anyMatch(each -> each.kind() != Conflict.Kind.VERSION);
  }

  boolean has(long server, Conflict.Kind kind) {
    Seen seen = byServer.get(server);
    return seen != null && seen.conflict.kind() == kind;
  }

  /** Any thread. */
  public List<Conflict> all() {
    return view;
  }

  /** Whether to wait for other candidates: for initLimit after the first call without a leader. */
  boolean doubts() {
    doubtsSinceMs = Math.min(doubtsSinceMs, replica.nowMs());
    return replica.nowMs() - doubtsSinceMs < replica.initLimitMs();
  }

  /** Where this member's data has last differed from a leader's, until it follows again. */
  public Introduction.Mismatch mismatch() {
    return mismatch;
  }

  public void mismatch(Introduction.Mismatch found) {
    mismatch = found;
  }
}
