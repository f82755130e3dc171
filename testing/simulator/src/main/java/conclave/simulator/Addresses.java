package conclave.simulator;

import conclave.replica.peers.Route;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** The members' IP addresses, and what the name servers say about them. */
final class Addresses {
  private static final String PREFIX = "fd00::";
  private static final long LONGEST_DELAY_MS = 100_000;

  private final Scheduler scheduler;
  private final SplittableRandom random;

  /** How often each member has moved, and how many of these moves the name servers know. */
  private final Map<Long, Integer> moves = new HashMap<>();

  private final Map<Long, Integer> published = new HashMap<>();

  /** The members whose next process has a new address, with the name servers' delay. */
  private final Map<Long, Long> planned = new HashMap<>();

  Addresses(Scheduler scheduler, SplittableRandom random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  String of(long sid) {
    return address(sid, moves);
  }

  private static String address(long sid, Map<Long, Integer> by) {
    return PREFIX + sid + ":" + by.getOrDefault(sid, 0);
  }

  /** Returns an address unchanged. A configured host is a name, and ends with the member's id. */
  String lookUp(String host) {
    return host.startsWith(PREFIX)
        ? host
        : address(Long.parseLong(host.substring(host.lastIndexOf('.') + 1)), published);
  }

  /** Whether a route has the member's present address. Other addresses drop all packets. */
  boolean leadsTo(Route route, long sid) {
    String actual = of(sid);
    return actual.equals(route.proved())
        || route.named().stream().anyMatch(at -> lookUp(at.host()).equals(actual));
  }

  boolean isOutdated(long sid) {
    return !address(sid, published).equals(of(sid));
  }

  void mayPlanMove(long sid) {
    if (random.nextInt(3) == 0) {
      planMove(sid, random.nextLong(LONGEST_DELAY_MS));
    }
  }

  void planMove(long sid, long delayMs) {
    planned.put(sid, delayMs);
  }

  /** A process of that member starts. */
  void starts(long sid) {
    Long delayMs = planned.remove(sid);
    if (delayMs != null) {
      int move = moves.merge(sid, 1, Integer::sum);
      scheduler.log(() ->
          "server " + sid + " moves to " + of(sid) + "; its name follows in " + delayMs + " ms");
      scheduler.after(delayMs * Scheduler.MS, () -> published.merge(sid, move, Math::max));
    }
  }

  /** The member stays where it is, and the name servers know that. */
  void heal(long sid) {
    planned.remove(sid);
    published.put(sid, moves.getOrDefault(sid, 0));
  }

  void healAll() {
    planned.clear();
    published.putAll(moves);
  }
}
