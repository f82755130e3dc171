package conclave.consensus;

import conclave.protocol.EnsembleMember;
import conclave.protocol.MembershipText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/** The sets of voters that can decide. Any two of them have a voter in common. */
public sealed interface Quorum {

  /** Whether the voters that meet the condition can decide. Other servers don't count. */
  boolean isQuorum(LongPredicate condition);

  /** The weight of a voter. A voter without weight can't lead. */
  long weight(long voter);

  static Quorum of(MembershipText config) {
    long[] voters =
        config.members().values().stream()
            .filter(member -> !member.observer())
            .mapToLong(EnsembleMember::serverId)
            .toArray();
    if (!config.isHierarchical()) {
      return new Majority(voters);
    }
    Map<Long, Long> weights = config.weights();
    Map<Long, Long> totals = new HashMap<>();
    config
        .groups()
        .forEach((id, group) -> totals.merge(group, weights.getOrDefault(id, 0L), Long::sum));
    List<Group> groups = new ArrayList<>();
    totals.forEach((group, total) -> {
      if (total > 0) {
        LongPredicate isInside = id -> group.equals(config.groups().get(id));
        groups.add(new Group(Arrays.stream(voters).filter(isInside).toArray(), total));
      }
    });
    return new Weighted(weights, groups);
  }

  /** Requires quorums of two configurations, while one replaces the other. */
  record Both(Quorum current, Quorum next) implements Quorum {
    @Override
    public boolean isQuorum(LongPredicate condition) {
      return current.isQuorum(condition) && next.isQuorum(condition);
    }

    @Override
    public long weight(long voter) {
      return Math.max(current.weight(voter), next.weight(voter));
    }
  }

  /** Requires more than half of the voters. */
  record Majority(long[] voters) implements Quorum {
    @Override
    public boolean isQuorum(LongPredicate condition) {
      int count = 0;
      for (long voter : voters) {
        count += condition.test(voter) ? 1 : 0;
      }
      return count > voters.length / 2;
    }

    @Override
    public long weight(long voter) {
      return 1;
    }
  }

  /**
   * A group of voters.
   *
   * @param weight of all members. As in ZooKeeper, it includes observers, which can't vote
   */
  record Group(long[] voters, long weight) {}

  /** Requires more than half of the groups, each with more than half of its weight. */
  record Weighted(Map<Long, Long> weights, List<Group> groups) implements Quorum {
    @Override
    public boolean isQuorum(LongPredicate condition) {
      int count = 0;
      for (Group group : groups) {
        long weight = Arrays.stream(group.voters).filter(condition).map(this::weight).sum();
        count += weight > group.weight / 2 ? 1 : 0;
      }
      return count > groups.size() / 2;
    }

    @Override
    public long weight(long voter) {
      return weights.getOrDefault(voter, 0L);
    }
  }
}
