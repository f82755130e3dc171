package conclave.state;

import conclave.protocol.tenant.TenantLimit;

/** Receives events for the operator, because the state machine itself doesn't log. */
public interface Notices {

  /** Ignores everything. */
  Notices NONE = new Notices() {};

  /** A request would exceed a quota, and was permitted (soft limit) or refused (hard limit). */
  default void quotaExceeded(String prefix, String what, boolean hard, long wouldBe, long limit) {}

  /**
   * A session's request was refused because it exceeds one of {@link StateLimits}.
   *
   * @param what includes the name of the setting
   */
  default void limitExceeded(long sessionId, String what, long wouldBe, long limit) {}

  /**
   * A session's write was refused because the tree is full.
   *
   * @param branch the large branch that contains its path; the root if that is no single branch
   * @param what includes the name of the setting
   */
  default void treeRefused(long sessionId, String branch, String what, long wouldBe, long limit) {
    limitExceeded(sessionId, what, wouldBe, limit);
  }

  /** A change of keys was refused, without the alarm, because their space is full. */
  default void keysRefused(String what, long wouldBe, long limit) {
    limitExceeded(0, what, wouldBe, limit);
  }

  /** A write of znodes or keys was refused because of a tenant's limit on bytes or entries. */
  default void tenantRefused(String tenant, TenantLimit what, long wouldBe, long limit) {}

  /** The data for a quota or a tenant was refused, because a part of it would have no effect. */
  default void limitsMalformed(long sessionId, String path) {}

  /** The tree's digest after a transaction differs from the one that the leader computed. */
  default void digestMismatch(long zxid, long expected, long actual) {}
}
