package conclave.server.activity;

import conclave.protocol.Paths;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recognises that a client has deleted a subtree, znode by znode and in any order. One for each
 * event loop.
 */
public final class SubtreeDeletions {
  /** Smaller deletions are the normal work of recipes. */
  public static final int LEAST_COUNT = 5;

  private static final int KEPT_PARENTS = 2048;
  private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The znodes that a session has deleted at or below a path. */
  public record Deleted(long session, long count, Span time) {}

  private final Latest<String, Deleted> byParent = new Latest<>(KEPT_PARENTS);

  /** Counts a deletion, and returns it together with the earlier ones below its path. */
  public Deleted deleted(long session, String path, long nowNanos) {
    Deleted subtree = new Deleted(session, 1, new Span(nowNanos, nowNanos));
    if (path.length() > Names.MAX_LENGTH) {
      return subtree;
    }
    subtree = after(byParent.remove(path), subtree);
    String parent = Paths.parent(path);
    byParent.put(parent, after(byParent.get(parent), subtree));
    return subtree;
  }

  private static Deleted after(@Nullable Deleted earlier, Deleted later) {
    if (earlier == null
        || earlier.session() != later.session()
        || later.time().untilNanos() - earlier.time().untilNanos() > MAX_GAP_NANOS) {
      return later;
    }
    long fromNanos =
        later.time().fromNanos()
            + Math.min(0, earlier.time().fromNanos() - later.time().fromNanos());
    return new Deleted(
        later.session(),
        earlier.count() + later.count(),
        new Span(fromNanos, later.time().untilNanos()));
  }
}
