package conclave.replica;

/**
 * A member's role.
 *
 * @param leader the leader's server id, or &minus;1. As in ZooKeeper, an observer that a follower
 *     hosts has the follower's
 * @param epoch of the leader, or &minus;1
 * @param serving which clients are served
 */
public record RoleView(Kind role, long leader, long epoch, Serving serving) {

  public enum Kind {
    STANDALONE,
    LOOKING,
    LEADING,
    FOLLOWING,
    OBSERVING
  }
}
