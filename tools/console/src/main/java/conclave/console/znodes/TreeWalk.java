package conclave.console.znodes;

import conclave.client.ChildPage;
import conclave.console.access.GuardedClient;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits a subtree depth first, in the order of the names, and can continue after any path in a
 * later request. It reads ahead, and is no snapshot. Blocks.
 *
 * @param <T> what is read of each znode
 */
public final class TreeWalk<T> {
  private static final int READ_AHEAD = 256;

  /** A walk reads ahead with at most this fraction of the memory for all requests. */
  private static final int MEMORY_DIVISOR = 16;

  /** Reads a znode. For one without children, the walk has not checked the visitor's rights. */
  public interface Reader<T> {
    CompletableFuture<T> read(String path, ChildPage children);
  }

  /**
   * A znode.
   *
   * @param firstPage of its children; null like {@code value}
   * @param value null if the visitor may not read the znode
   */
  public record Visit<T>(String path, @Nullable ChildPage firstPage, @Nullable T value) {
    /** The names in the first page. */
    public List<String> children() {
      return firstPage == null ? List.of() : firstPage.names();
    }

    /** Whether the znode has more children than {@link #children}. */
    public boolean isWide() {
      return firstPage != null && firstPage.hasMore();
    }
  }

  /**
   * A znode that is being read. If it doesn't fit beside the others, it is read again in its turn.
   */
  private final class Fetch {
    final String path;
    final CallMemory part;
    final boolean isAhead;
    final CompletableFuture<Optional<Visit<T>>> visit;
    volatile boolean isPostponed;
    volatile long bytes;

    Fetch(String path, boolean isAhead) {
      this.path = path;
      this.isAhead = isAhead;
      this.part = isAhead ? ahead : memory;
      this.visit = request(path, this::reserve);
    }

    private boolean reserve(ChildPage page) {
      long wanted = CallMemory.bytesOf(page.names()) + page.stat().dataLength();
      if (isAhead) {
        isPostponed = !part.tryReserve(wanted, memory.limitBytes() / MEMORY_DIVISOR);
      } else {
        part.reserve(wanted);
      }
      bytes = isPostponed ? 0 : wanted;
      return !isPostponed;
    }

    @Nullable Visit<T> take() {
      Visit<T> read = visit.join().orElse(null);
      part.release(bytes);
      return isPostponed ? new Fetch(path, false).take() : read;
    }
  }

  /** Siblings that are still to be visited. */
  private final class Level {
    final String parent;
    NameWindow window;
    int next;
    final Deque<Fetch> requested = new ArrayDeque<>();

    Level(String parent, NameWindow window) {
      this.parent = parent;
      this.window = window;
    }

    /** Reads the next window if necessary, and returns whether a sibling remains. */
    boolean advance() {
      if (next == window.names().size() && window.hasMore()) {
        release();
        window = windowAfter(parent, window.names().get(next - 1));
        next = 0;
      }
      return next < window.names().size();
    }

    void release() {
      memory.release(CallMemory.bytesOf(window.names()));
    }

    String take() {
      return Paths.child(parent, window.names().get(next++));
    }
  }

  private final GuardedClient client;
  private final Reader<T> reader;
  private final CallMemory memory;
  private final CallMemory ahead;
  private final Deque<Level> levels = new ArrayDeque<>();
  private @Nullable Visit<T> last;

  /**
   * @param after the path after which to continue; empty to begin with {@code top}
   */
  public TreeWalk(
      GuardedClient client, CallMemory memory, String top, String after, Reader<T> reader) {
    this.client = client;
    this.reader = reader;
    this.memory = memory;
    this.ahead = memory.part();
    client.stat(top).join();
    if (after.isEmpty()) {
      memory.reserve(CallMemory.bytesOf(Paths.name(top)));
      levels.push(
          new Level(
              Paths.parent(top),
              new NameWindow("", List.of(Paths.name(top)), 0, 1, Paths.name(top))));
    } else {
      resume(top, Call.validPath(after));
    }
  }

  private void resume(String top, String after) {
    String child = "";
    for (String path = after; ; path = Paths.parent(path)) {
      levels.addLast(new Level(path, windowAfter(path, child)));
      if (path.equals(top)) {
        return;
      }
      if (path.equals(Paths.ROOT)) {
        throw Kind.BAD_REQUEST.because("after must be below " + top + ".");
      }
      child = Paths.name(path);
    }
  }

  private NameWindow windowAfter(String parent, String name) {
    return window(
        GuardedClient.ifVisible(client.firstPage(parent, NameWindow.PAGE)).join().orElse(null),
        name);
  }

  private NameWindow window(@Nullable ChildPage first, String after) {
    return first == null
        ? new NameWindow(after, List.of(), 0, 0, "")
        : NameWindow.read(first, after, name -> true, memory);
  }

  /** Leaves out the descendants of the znode that was visited last. */
  public void skipChildren() {
    last = null;
  }

  /** Returns the next znode, or null at the end. */
  public @Nullable Visit<T> next() {
    if (last != null && !last.children().isEmpty()) {
      levels.push(new Level(last.path(), window(last.firstPage(), "")));
    }
    last = null;
    while (last == null && !levels.isEmpty()) {
      Level level = levels.element();
      if (level.requested.size() <= READ_AHEAD / 2) {
        while (level.requested.size() < READ_AHEAD && level.advance()) {
          level.requested.add(new Fetch(level.take(), true));
        }
      }
      if (level.requested.isEmpty()) {
        levels.pop().release();
      } else {
        last = level.requested.remove().take();
      }
    }
    return last;
  }

  /**
   * Visits znodes until the visitor returns false, or the time for a search has passed.
   *
   * @return the path after which to continue; null at the end
   */
  public @Nullable String visitForAWhile(Predicate<Visit<T>> visitor) {
    long startNanos = System.nanoTime();
    for (Visit<T> visit = next(); visit != null; visit = next()) {
      if (!visitor.test(visit)
          || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > Limits.SEARCH_MS) {
        String path = visit.path();
        boolean isSkipped = last == null && !visit.children().isEmpty();
        return isSkipped ? Paths.child(path, window(visit.firstPage(), "").greatest()) : path;
      }
    }
    return null;
  }

  /** The result is empty for a znode that was deleted meanwhile. */
  private CompletableFuture<Optional<Visit<T>>> request(String path, Predicate<ChildPage> fits) {
    CompletableFuture<Visit<T>> visit =
        client
            .unguarded()
            .getChildrenPage(path, "", NameWindow.PAGE, false)
            .thenCompose(
                outcome ->
                    fits.test(outcome.orThrow())
                        ? read(path, outcome.orThrow())
                        : CompletableFuture.completedFuture(new Visit<>(path, null, null)));
    return Problem.tolerating(
        Problem.tolerating(visit, Kind.FORBIDDEN)
            .thenApply(read -> read.orElseGet(() -> new Visit<>(path, null, null))),
        Kind.NO_NODE);
  }

  private CompletableFuture<Visit<T>> read(String path, ChildPage children) {
    CompletableFuture<T> value =
        children.names().isEmpty()
            ? reader.read(path, children)
            : client.require(path, Acl.READ).thenCompose(acl -> reader.read(path, children));
    return value.thenApply(read -> new Visit<>(path, children, read));
  }
}
