package conclave.replica.role;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The followers that an observer tries before the leader, because they may host observers. Right
 * after an election they need a moment, so they are tried repeatedly.
 *
 * <p>ZooKeeper's observers shuffle the voters. Here, each observer begins with another follower,
 * which spreads them without randomness.
 */
final class ObserverMasters {
  /** Connects to the leader at once. */
  static final ObserverMasters NONE = new ObserverMasters(List.of(), 0);

  private final List<Long> followers;
  private final long untilMs;
  private int tried;

  private ObserverMasters(List<Long> followers, long untilMs) {
    this.followers = followers;
    this.untilMs = untilMs;
  }

  /**
   * @param turn selects the first follower
   * @param untilMs when to connect to the leader instead
   */
  static ObserverMasters of(Iterable<Long> voters, long leader, long turn, long untilMs) {
    List<Long> followers = new ArrayList<>();
    for (long voter : voters) {
      if (voter != leader) {
        followers.add(voter);
      }
    }
    if (!followers.isEmpty()) {
      Collections.rotate(followers, -Math.floorMod(turn, followers.size()));
    }
    return new ObserverMasters(followers, untilMs);
  }

  /** Returns the next follower to try, or null for the leader. */
  @Nullable Long next(long nowMs) {
    return followers.isEmpty() || nowMs >= untilMs
        ? null
        : followers.get(tried++ % followers.size());
  }

  /** Whether some followers were not tried since the last pause. */
  boolean isInRound() {
    return !followers.isEmpty() && tried % followers.size() != 0;
  }
}
