package conclave.admin.subtree;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.memory.Memory;
import conclave.client.ChildPage;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits a subtree depth first, in the order of the names. It reads ahead, and is no snapshot:
 * znodes that are deleted meanwhile are left out. It uses no recursion, because a tree can be
 * deeper than the stack, and its memory grows only with the depth.
 *
 * @param <T> what is read of each znode
 */
public final class TreeWalk<T> implements AutoCloseable {
  /** The children that one request asks for. */
  public static final int PAGE = 2000;

  private static final int READ_AHEAD = 128;

  /** Each request repeats the parent's path, which may be long. */
  private static final int READ_AHEAD_PATH_BYTES = 64 << 10;

  /** Reads a znode. For one without children, {@link TreeSession#requireRead} wasn't called. */
  public interface Reader<T> {
    CompletableFuture<T> read(String path, ChildPage children);
  }

  /** Requests the first {@link #PAGE} of children, and may also set a watch. */
  public interface Lister {
    CompletableFuture<Outcome<ChildPage>> list(String path);
  }

  /**
   * A znode.
   *
   * @param depth 0 for the top
   * @param firstPage of its children; null like {@code value}
   * @param value null if the session may not read the znode
   */
  public record Visit<T>(String path, int depth, @Nullable ChildPage firstPage, @Nullable T value) {
    /** The names in the first page. */
    public List<String> children() {
      return firstPage == null ? List.of() : firstPage.names();
    }

    /** Whether the znode has more children than {@link #children}. */
    public boolean isWide() {
      return firstPage != null && firstPage.hasMore();
    }
  }

  /** A znode that is being read. If it doesn't fit beside the others, it is read in its turn. */
  private final class Fetch {
    final String path;
    final int depth;
    final boolean isAhead;
    final CompletableFuture<Visit<T>> visit;
    volatile boolean isPostponed;
    volatile long bytes;

    Fetch(String path, int depth, boolean isAhead) {
      this.path = path;
      this.depth = depth;
      this.isAhead = isAhead;
      this.visit = lister.list(path).thenCompose(page -> read(page.orThrow()));
    }

    private CompletableFuture<Visit<T>> read(ChildPage page) {
      long wanted =
          page.names().stream().mapToLong(Memory::bytesOf).sum() + page.stat().dataLength();
      if (!isAhead) {
        share.add(wanted);
      } else if (!share.tryAdd(wanted)) {
        isPostponed = true;
        return completedFuture(unreadable());
      }
      bytes = wanted;
      CompletableFuture<T> value =
          page.names().isEmpty()
              ? reader.read(path, page)
              : session.requireRead(path).thenCompose(permitted -> reader.read(path, page));
      return value.thenApply(read -> new Visit<>(path, depth, page, read));
    }

    private Visit<T> unreadable() {
      return new Visit<>(path, depth, null, null);
    }

    /** Returns null if the znode was deleted. Only the top must exist and be readable. */
    @Nullable Visit<T> take() {
      try {
        Visit<T> read = Futures.await(visit);
        return isPostponed ? new Fetch(path, depth, false).take() : read;
      } catch (CompletionException e) {
        ErrorCode error = depth == 0 ? null : session.refusal(e);
        if (error != ErrorCode.NO_NODE && error != ErrorCode.NO_AUTH) {
          throw e;
        }
        if (error == ErrorCode.NO_AUTH) {
          return unreadable();
        }
        changedParent = Paths.parent(path);
        return null;
      } finally {
        share.remove(bytes);
      }
    }
  }

  /** Siblings that are still to be visited. */
  private final class Level {
    final String parent;
    final ExternalSort names;
    final Iterator<String> unrequested;
    final Deque<Fetch> requested = new ArrayDeque<>();

    Level(String parent, ExternalSort names) {
      this.parent = parent;
      this.names = names;
      this.unrequested = names.iterator();
      found += names.count();
    }

    /** Requests in bursts, so that requests share system calls. */
    void readAhead() {
      int most = Math.max(1, Math.min(READ_AHEAD, READ_AHEAD_PATH_BYTES / parent.length()));
      if (requested.size() <= most / 2) {
        while (requested.size() < most && unrequested.hasNext()) {
          requested.add(new Fetch(Paths.child(parent, unrequested.next()), levels.size(), true));
        }
      }
    }
  }

  private final TreeSession session;
  private final String top;
  private final Lister lister;
  private final Reader<T> reader;
  private final Share share;
  private final Deque<Level> levels = new ArrayDeque<>();
  private boolean hasBegun;

  /** The last visit, until its children are listed or skipped. */
  private @Nullable Visit<T> unlisted;

  private @Nullable String changedParent;
  private long visited;
  private long found = 1;

  public TreeWalk(TreeSession session, String top, Reader<T> reader) {
    this(session, top, path -> session.client().getChildrenPage(path, "", PAGE, false), reader);
  }

  public TreeWalk(TreeSession session, String top, Lister lister, Reader<T> reader) {
    this.session = session;
    this.top = top;
    this.lister = lister;
    this.reader = reader;
    this.share = new Share(session.memory());
    Futures.await(session.requireRead(top));
  }

  /** Returns a walk that reads only the stats. */
  public static TreeWalk<Stat> ofStats(TreeSession session, String top) {
    return new TreeWalk<>(session, top, TreeWalk::stat);
  }

  /** A {@link Reader} that sends no request. */
  public static CompletableFuture<Stat> stat(String path, ChildPage children) {
    return completedFuture(children.stat());
  }

  /** Returns the names of a page and of all that follow it. */
  public static ExternalSort sortedNames(TreeSession session, ChildPage first) {
    return sortedNames(session, first, "");
  }

  private static ExternalSort sortedNames(
      TreeSession session, @Nullable ChildPage first, String after) {
    ExternalSort names = new ExternalSort(session.memory());
    try {
      for (ChildPage page = first; page != null; page = pageAfter(page)) {
        page.names().stream().filter(name -> name.compareTo(after) > 0).forEach(names::add);
        if (page.hasMore()) {
          session.progress(names.count(), page.stat().numChildren(), "children listed");
        }
      }
      return names;
    } catch (RuntimeException e) {
      names.close();
      throw e;
    }
  }

  /** Returns null after the last page, or if the parent was deleted meanwhile. */
  static @Nullable ChildPage pageAfter(ChildPage page) {
    return page.hasMore() ? Futures.await(page.next()).orNullIf(Refusal.NO_NODE) : null;
  }

  /** Continues an earlier walk after a path in the subtree. Call it before {@link #next}. */
  public void resumeAfter(String after) {
    hasBegun = true;
    String child = "";
    for (String path = after; ; path = Paths.parent(path)) {
      String parent = path;
      CompletableFuture<ChildPage> first =
          session
              .requireRead(parent)
              .thenCompose(permitted -> lister.list(parent))
              .thenApply(Outcome::orThrow);
      ChildPage page =
          Futures.await(session.unless(first, ErrorCode.NO_NODE, ErrorCode.NO_AUTH)).orElse(null);
      levels.addLast(new Level(parent, sortedNames(session, page, child)));
      if (parent.equals(top) || parent.equals(Paths.ROOT)) {
        return;
      }
      child = Paths.name(parent);
    }
  }

  /** Returns the next znode, or null at the end. */
  public @Nullable Visit<T> next() {
    listChildren();
    Visit<T> visit = hasBegun ? null : new Fetch(top, 0, false).take();
    hasBegun = true;
    while (visit == null && !levels.isEmpty()) {
      Level level = levels.element();
      level.readAhead();
      if (level.requested.isEmpty()) {
        levels.pop().names.close();
      } else {
        visit = level.requested.remove().take();
      }
    }
    if (++visited % READ_AHEAD == 0) {
      session.progress(visited, found, "znodes");
    }
    unlisted = visit;
    return visit;
  }

  /** Lists the children of the znode that was visited last, and returns their number. */
  public int listChildren() {
    Visit<T> parent = unlisted;
    unlisted = null;
    if (parent == null || parent.children().isEmpty()) {
      return 0;
    }
    levels.push(new Level(parent.path(), sortedNames(session, parent.firstPage(), "")));
    int count = levels.element().names.count();
    ChildPage first = parent.firstPage();
    if (first != null && first.hasMore() && count != first.stat().numChildren()) {
      changedParent = parent.path();
    }
    return count;
  }

  /** Returns a znode whose visited children differ from those that its stat counts, or null. */
  @Nullable String changedParent() {
    return changedParent;
  }

  /** Leaves out the descendants of the znode that was visited last. */
  public void skipChildren() {
    unlisted = null;
  }

  /**
   * Visits znodes until the visitor returns false.
   *
   * @return the path for {@link #resumeAfter}; null at the end
   */
  public @Nullable String visitWhile(Predicate<Visit<T>> visitor) {
    for (Visit<T> visit = next(); visit != null; visit = next()) {
      if (!visitor.test(visit)) {
        boolean isSkipped = unlisted == null && !visit.children().isEmpty();
        return isSkipped ? Paths.child(visit.path(), lastName(visit.firstPage())) : visit.path();
      }
    }
    return null;
  }

  private static String lastName(@Nullable ChildPage first) {
    String last = "";
    for (ChildPage page = first; page != null; page = pageAfter(page)) {
      for (String name : page.names()) {
        last = name.compareTo(last) > 0 ? name : last;
      }
    }
    return last;
  }

  @Override
  public void close() {
    levels.forEach(level -> level.names.close());
    levels.clear();
    share.close();
  }
}
