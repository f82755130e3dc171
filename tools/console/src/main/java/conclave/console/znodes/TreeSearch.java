package conclave.console.znodes;

import conclave.admin.subtree.TreePaths;
import conclave.admin.subtree.TreeWalk;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Walks a subtree in several requests, each of which continues after the last path of another. */
public final class TreeSearch {
  private TreeSearch() {}

  /**
   * Visits znodes until the visitor returns false, or the time for a search has passed.
   *
   * @return the value of {@code after} for the next request; null at the end
   */
  public static <T> @Nullable String visitForAWhile(
      Call call, TreeWalk<T> walk, Predicate<TreeWalk.Visit<T>> visitor) {
    String after = call.query().text("after", "");
    if (!after.isEmpty()) {
      if (!TreePaths.contains(call.path(), Call.validPath(after))) {
        throw Kind.BAD_REQUEST.because("after must be below " + call.path() + ".");
      }
      walk.resumeAfter(after);
    }
    long startNanos = System.nanoTime();
    return walk.visitWhile(visit ->
        visitor.test(visit)
            && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) <= Limits.SEARCH_MS);
  }
}
