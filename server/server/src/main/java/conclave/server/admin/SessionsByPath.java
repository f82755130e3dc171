package conclave.server.admin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * The sessions that watch each path. Merges the sessions' lists, because a map by path would take
 * far more memory.
 */
public final class SessionsByPath implements Iterator<Map.Entry<String, List<Long>>> {
  private record Cursor(long session, String path, Iterator<String> rest) {}

  private final PriorityQueue<Cursor> cursors;

  /** Sorts the lists in place. */
  public SessionsByPath(Map<Long, List<String>> bySession, Comparator<String> order) {
    cursors =
        new PriorityQueue<>(
            Comparator.comparing(Cursor::path, order).thenComparingLong(Cursor::session));
    bySession.forEach((session, paths) -> {
      paths.sort(order);
      advance(session, paths.iterator());
    });
  }

  private void advance(long session, Iterator<String> paths) {
    if (paths.hasNext()) {
      cursors.add(new Cursor(session, paths.next(), paths));
    }
  }

  @Override
  public boolean hasNext() {
    return !cursors.isEmpty();
  }

  @Override
  public Map.Entry<String, List<Long>> next() {
    String path = cursors.element().path();
    List<Long> sessions = new ArrayList<>();
    while (hasNext() && cursors.element().path().equals(path)) {
      Cursor first = cursors.remove();
      sessions.add(first.session());
      advance(first.session(), first.rest());
    }
    return Map.entry(path, sessions);
  }
}
