package conclave.history;

import conclave.history.RecursiveDeletions.Deletion;
import conclave.protocol.Paths;
import conclave.protocol.TxnHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds recursive deletions in a sequence of changes. The log has only single deletions, children
 * first, in any order of the branches and between other clients' writes. So a deletion counts as
 * recursive if its session has just deleted children of the znode.
 */
final class DeletionDetector {
  /** A session that deletes nothing for this time has stopped. An election takes less. */
  private static final long LONGEST_PAUSE_MS = 60_000;

  /** zkCli deletes level by level, so a parent may follow its children much later. */
  private static final long LONGEST_LEVEL_MS = 600_000;

  /** Other clients may create this many children, or half as many as are deleted. */
  private static final int TOLERATED_CREATIONS = 16;

  /** The deletions of one session below a parent that still exists. */
  private static final class Run {
    long firstZxid = Long.MAX_VALUE;
    long lastMs;
    long deletions;
    long creations;

    /** The {@link Activity#beganZxid} of its session. */
    long activityZxid;
  }

  /** A session's deletions without a long pause. */
  private record Activity(long beganZxid, long lastMs) {}

  private final Map<String, Map<Long, Run>> runsByParent = new HashMap<>();
  private final Map<Long, Activity> activities = new HashMap<>();
  private long lastSweepMs;

  /** Returns the recursive deletion that this change completes. */
  Optional<Deletion> add(TxnHeader header, Changes.OfZnode change) {
    switch (change.operation()) {
      case CREATE, CREATE_EPHEMERAL -> created(header.clientId(), change.path());
      case DELETE -> {
        return deleted(header, change.path());
      }
      default -> {}
    }
    return Optional.empty();
  }

  /** Deletions that keep pace with creations are those of a queue's consumer or a lock's user. */
  private void created(long session, String path) {
    Map<Long, Run> runs = runsByParent.get(Paths.parent(path));
    if (runs != null) {
      runs.remove(session);
      runs.values().forEach(run -> run.creations++);
      runs.values()
          .removeIf(run -> run.creations > Math.max(TOLERATED_CREATIONS, run.deletions / 2));
    }
  }

  private Optional<Deletion> deleted(TxnHeader header, String path) {
    long session = header.clientId();
    long nowMs = header.timeMs();
    sweep(nowMs);
    Activity previous = activities.get(session);
    long activityZxid =
        previous == null || nowMs - previous.lastMs() > LONGEST_PAUSE_MS
            ? header.zxid()
            : previous.beganZxid();
    activities.put(session, new Activity(activityZxid, nowMs));
    Predicate<Run> continues =
        run -> run.activityZxid == activityZxid && nowMs - run.lastMs <= LONGEST_LEVEL_MS;

    Optional<Run> below =
        Optional.ofNullable(runsByParent.remove(path))
            .map(runs -> runs.get(session))
            .filter(continues);
    long firstZxid = below.map(run -> run.firstZxid).orElse(header.zxid());
    Run run =
        runsByParent
            .computeIfAbsent(Paths.parent(path), first -> new HashMap<>())
            .compute(
                session, (id, known) -> known != null && continues.test(known) ? known : new Run());
    run.firstZxid = Math.min(run.firstZxid, firstZxid);
    run.lastMs = nowMs;
    run.activityZxid = activityZxid;
    run.deletions += 1 + below.map(children -> children.deletions).orElse(0L);
    return below.map(children -> new Deletion(path, session, firstZxid, header.zxid()));
  }

  /** Forgets what can't continue, so that a long log needs no more memory than a short one. */
  private void sweep(long nowMs) {
    if (Math.abs(nowMs - lastSweepMs) > LONGEST_LEVEL_MS) {
      lastSweepMs = nowMs;
      activities.values().removeIf(activity -> nowMs - activity.lastMs() > LONGEST_PAUSE_MS);
      runsByParent
          .values()
          .forEach(runs -> runs.values().removeIf(run -> nowMs - run.lastMs > LONGEST_LEVEL_MS));
      runsByParent.values().removeIf(Map::isEmpty);
    }
  }
}
