package conclave.cli.failover;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the accepted writes of all servers, and detects whether two servers were active at the
 * same time.
 *
 * <p>A Redis server gets a new replication id atomically whenever it becomes a master. So the id
 * identifies one period as master, here called a reign, and each accepted write belongs to a reign.
 * If reigns never overlap, no write of one lies between two writes of another.
 */
final class Writes {
  /**
   * A write that was accepted.
   *
   * @param safe whether a replica had stored the write when the client got its response
   */
  record Accepted(
      long token, String server, String reign, long beganNanos, long endedNanos, boolean safe) {}

  private static final class Reign {
    private final String server;
    private long firstEndedNanos = Long.MAX_VALUE;
    private long lastBeganNanos = Long.MIN_VALUE;

    private Reign(String server) {
      this.server = server;
    }
  }

  private final List<Accepted> all = new ArrayList<>();
  private final Map<String, Reign> reigns = new HashMap<>();

  synchronized void add(Accepted write) {
    all.add(write);
    Reign reign = reigns.computeIfAbsent(write.reign(), id -> new Reign(write.server()));
    reign.firstEndedNanos = Math.min(reign.firstEndedNanos, write.endedNanos());
    reign.lastBeganNanos = Math.max(reign.lastBeganNanos, write.beganNanos());
  }

  synchronized List<Accepted> all() {
    return List.copyOf(all);
  }

  /**
   * Returns pairs of overlapping reigns: at some moment, both had already accepted a write and
   * accepted another one later.
   */
  synchronized List<String> overlaps() {
    List<String> found = new ArrayList<>();
    List<Reign> list = new ArrayList<>(reigns.values());
    for (int i = 0; i < list.size(); i++) {
      for (int j = i + 1; j < list.size(); j++) {
        Reign a = list.get(i);
        Reign b = list.get(j);
        long from = Math.max(a.firstEndedNanos, b.firstEndedNanos);
        long to = Math.min(a.lastBeganNanos, b.lastBeganNanos);
        if (from <= to) {
          found.add(a.server + " and " + b.server + " for at least " + (to - from) / 1000 + " us");
        }
      }
    }
    if (found.isEmpty()) {
      all.forEach(write -> findAround(write, found));
    }
    return found;
  }

  /** Adds each reign that accepted writes both before and after this write of another reign. */
  private void findAround(Accepted write, List<String> found) {
    reigns.forEach((id, reign) -> {
      if (!id.equals(write.reign())
          && reign.firstEndedNanos < write.beganNanos()
          && write.endedNanos() < reign.lastBeganNanos) {
        found.add(reign.server + " before and after " + write);
      }
    });
  }

  /** Returns the first write of another reign that began after this time, or null. */
  synchronized Accepted firstOfAnother(String reign, long afterNanos) {
    for (Accepted write : all) {
      if (write.beganNanos() > afterNanos && !write.reign().equals(reign)) {
        return write;
      }
    }
    return null;
  }

  /** Returns the latest write, or null if there is none. */
  synchronized Accepted last() {
    return all.isEmpty() ? null : all.get(all.size() - 1);
  }
}
