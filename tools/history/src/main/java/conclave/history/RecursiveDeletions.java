package conclave.history;

import conclave.admin.subtree.Memory;
import conclave.admin.subtree.TreePaths;
import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The recursive deletions in a subtree. The log has only single deletions, children first, in any
 * order of the branches and between other clients' writes. So a deletion counts as recursive if its
 * session has just deleted children of the znode.
 */
public final class RecursiveDeletions {
  /** A session that deletes nothing for this time has stopped. An election takes less. */
  private static final long LONGEST_PAUSE_MS = 60_000;

  /** zkCli deletes level by level, so a parent may follow its children much later. */
  private static final long LONGEST_LEVEL_MS = 600_000;

  /** Other clients may create this many children, or half as many as are deleted. */
  private static final int TOLERATED_CREATIONS = 16;

  private static final int ENTRY_BYTES = 150;

  /**
   * The deletion of {@code top} in {@code lastZxid}, and of descendants since {@code firstZxid}.
   */
  public record Deletion(String top, long session, long firstZxid, long lastZxid) {}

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

  private final Memory memory;
  private final PathMap<NavigableMap<Long, Deletion>> byTopAndLastZxid = new PathMap<>();
  private final Map<String, Map<Long, Run>> runsByParent = new HashMap<>();
  private final Map<Long, Activity> activities = new HashMap<>();
  private long lastSweepMs;
  private long lastZxid;

  RecursiveDeletions(Memory memory) {
    this.memory = memory;
  }

  /** Replays the archive. One that began above {@code top} counts as a deletion of {@code top}. */
  public static RecursiveDeletions find(Archive archive, String top, Memory memory)
      throws HistoryException {
    RecursiveDeletions found = new RecursiveDeletions(memory);
    Changes.ofZnodes(archive, path -> TreePaths.contains(top, path), found::add);
    return found;
  }

  void add(TxnHeader header, Changes.OfZnode change) {
    lastZxid = Math.max(lastZxid, header.zxid());
    switch (change.operation()) {
      case CREATE, CREATE_EPHEMERAL -> created(header.clientId(), change.path());
      case DELETE -> deleted(header, change.path());
      default -> {}
    }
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

  private void deleted(TxnHeader header, String path) {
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
    if (below.isPresent()) {
      memory.reserve(ENTRY_BYTES + Memory.bytesOf(path));
      NavigableMap<Long, Deletion> ofTop =
          Objects.requireNonNullElseGet(byTopAndLastZxid.get(path), TreeMap::new);
      byTopAndLastZxid.put(path, ofTop);
      ofTop.put(header.zxid(), new Deletion(path, session, firstZxid, header.zxid()));
    }
    Run run =
        runsByParent
            .computeIfAbsent(Paths.parent(path), first -> new HashMap<>())
            .compute(
                session, (id, known) -> known != null && continues.test(known) ? known : new Run());
    run.firstZxid = Math.min(run.firstZxid, firstZxid);
    run.lastMs = nowMs;
    run.activityZxid = activityZxid;
    run.deletions += 1 + below.map(children -> children.deletions).orElse(0L);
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

  /** Returns the last change that was examined. A running server's log may have later ones. */
  public long lastZxid() {
    return lastZxid;
  }

  /** Returns the outermost recursive deletion that includes the deletion of a znode. */
  public Optional<Deletion> including(TxnHeader header, String path) {
    Deletion outermost = null;
    for (NavigableMap<Long, Deletion> ofTop : byTopAndLastZxid.atAndAbove(path)) {
      var next = ofTop.ceilingEntry(header.zxid());
      if (next != null
          && next.getValue().session() == header.clientId()
          && next.getValue().firstZxid() <= header.zxid()) {
        outermost = next.getValue();
      }
    }
    return Optional.ofNullable(outermost);
  }

  /** Returns a warning if the state after a zxid has only the rest of a subtree being deleted. */
  public Optional<String> warningAt(long zxid) {
    return byTopAndLastZxid.values().stream()
        .flatMap(deletions -> deletions.tailMap(zxid, false).values().stream())
        .map(Deletion::firstZxid)
        .filter(firstZxid -> firstZxid <= zxid)
        .min(Comparator.naturalOrder())
        .map(firstZxid ->
            "This point in time is in the middle of a recursive deletion. To restore all of it, undo to \"before "
                + Zxid.hex(firstZxid)
                + "\".");
  }
}
