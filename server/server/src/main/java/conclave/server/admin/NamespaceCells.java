package conclave.server.admin;

import conclave.state.Subtrees;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One thread's measurements by namespace. One thread writes; any thread may read. */
final class NamespaceCells {

  /**
   * Limits the memory, because clients can create any number of namespaces; further ones aren't
   * counted.
   */
  static final int MAX_NAMESPACES = 1000;

  private final Map<String, SummaryCells> byName = new ConcurrentHashMap<>();
  private String lastName = "";
  private @Nullable SummaryCells lastCells;

  /** Set after a removal by any thread, which may have removed {@link #lastCells}. */
  private volatile boolean isLastStale;

  void record(String path, long value) {
    SummaryCells cells = lastCells;
    // Most requests have the same namespace as the previous one, which needs no look-up and no new
    // string.
    if (cells == null || isLastStale || !isFirstElement(lastName, path)) {
      cells = find(path);
    }
    if (cells != null) {
      cells.record(value);
    }
  }

  private @Nullable SummaryCells find(String path) {
    if (isLastStale) {
      isLastStale = false;
      lastCells = null;
    }
    int end = path.indexOf('/', 1);
    String name = path.length() < 2 ? "" : path.substring(1, end < 0 ? path.length() : end);
    if (name.isEmpty() || name.length() > Subtrees.MAX_NAME_LENGTH) {
      return null;
    }
    SummaryCells cells = byName.get(name);
    if (cells == null) {
      if (byName.size() >= MAX_NAMESPACES) {
        return null;
      }
      cells = new SummaryCells(false);
      byName.put(name, cells);
    }
    lastName = name;
    lastCells = cells;
    return cells;
  }

  private static boolean isFirstElement(String name, String path) {
    int end = 1 + name.length();
    return path.startsWith(name, 1) && (path.length() == end || path.charAt(end) == '/');
  }

  /** Removes a namespace. Any thread. */
  void remove(String name) {
    if (byName.remove(name) != null) {
      isLastStale = true;
    }
  }

  void clear() {
    byName.clear();
    lastName = "";
    lastCells = null;
  }

  Map<String, SummaryCells> byName() {
    return byName;
  }
}
