package conclave.state;

import conclave.protocol.EphemeralOwner;

/** Why a write needs memory. */
enum Growth {
  ORDINARY,
  /** A clean-up may need other permissions first. */
  ACL,
  /** Recipes create the parents of their ephemerals as containers. */
  CONTAINER,
  EPHEMERAL;

  /** The largest ephemeral or container that is accepted beyond a limit, with its ACL. */
  private static final int SMALL_ZNODE_BYTES = 4096;

  /** The memory for those beyond the limit, as a fraction of it. */
  private static final int ELECTION_DIVISOR = 64;

  static Growth of(long owner, Tree tree) {
    return tree.shownOwner(owner) != 0
        ? EPHEMERAL
        : EphemeralOwner.isContainer(owner) ? CONTAINER : ORDINARY;
  }

  /**
   * Whether such a write is accepted beyond a limit, because an application needs it to elect a
   * leader that cleans up. ACLs leave half of their memory to containers. A session with few
   * ephemerals gets another even when the reserve is used up, and a leak of them gets little of it.
   *
   * @param excessBytes beyond the limit, after the write
   * @param ownExcessBytes the part of that which isn't in other applications' use of the reserve
   * @param sessionBytes of the session's ephemerals, after the write
   */
  boolean passes(
      long moreBytes, long limitBytes, long excessBytes, long ownExcessBytes, long sessionBytes) {
    long electionBytes = limitBytes / ELECTION_DIVISOR;
    return moreBytes <= SMALL_ZNODE_BYTES
        && excessBytes <= MemoryLimit.reserveBytes(limitBytes) + electionBytes
        && switch (this) {
          case ORDINARY -> false;
          case ACL -> ownExcessBytes <= electionBytes / 2;
          case CONTAINER -> ownExcessBytes <= electionBytes;
          case EPHEMERAL ->
              sessionBytes <= SMALL_ZNODE_BYTES
                  || excessBytes <= electionBytes && MemoryLimit.isSmall(limitBytes, sessionBytes);
        };
  }
}
