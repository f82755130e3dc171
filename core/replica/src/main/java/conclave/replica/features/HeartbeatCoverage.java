package conclave.replica.features;

import conclave.consensus.Memberships;
import conclave.protocol.QuorumFeatures;
import java.util.List;

/** Which members are known to have heartbeats. See docs/internals/decisions/sessions.md. */
public enum HeartbeatCoverage {
  ALL,
  /** The other members have announced nothing, and can't serve before the leader knows them. */
  ALL_THAT_HAVE_RUN,
  PARTIAL;

  /**
   * The features of a voter that reports an older observer before it lets that serve. Version 0.4.0
   * has heartbeats, but reports afterwards.
   */
  private static final int OF_REPORTING_VOTER =
      QuorumFeatures.HEARTBEATS | QuorumFeatures.MEMBER_RECORD;

  public static HeartbeatCoverage of(FeatureTable table, Memberships memberships) {
    List<Long> known = memberships.ids().stream().filter(table.features()::containsKey).toList();
    if (!table.allHave(known, QuorumFeatures.HEARTBEATS)) {
      return PARTIAL;
    }
    if (known.size() == memberships.ids().size()) {
      return ALL;
    }
    boolean doAllReport =
        known.stream()
            .filter(memberships.electorate()::isVoter)
            .allMatch(sid -> isCurrent(table.features().getOrDefault(sid, 0)));
    return doAllReport ? ALL_THAT_HAVE_RUN : PARTIAL;
  }

  /** Whether a member with these features never makes the coverage {@link #PARTIAL}. */
  public static boolean isCurrent(int features) {
    return (features & OF_REPORTING_VOTER) == OF_REPORTING_VOTER;
  }
}
