package conclave.replica.identity;

import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.protocol.Zxid;
import conclave.state.Lineage;
import conclave.state.StateMachine;
import java.util.stream.Stream;

/**
 * The znodes or keys of a member without an ensemble id, such as a former standalone server. Empty
 * members can elect each other before it starts, and their leader would replace that data. The
 * order of the constants is part of the protocol.
 */
enum DataWithoutId {
  /** The member has an id, only sessions, or nothing that may have been committed. */
  NONE,
  OF_ENSEMBLE,
  OF_STANDALONE;

  /** The root, /zookeeper, /zookeeper/config and /zookeeper/quota. */
  private static final int SYSTEM_ZNODES = 4;

  static DataWithoutId in(StateMachine state) {
    // Keys count by their znode.
    boolean hasData =
        state.nodeCount() - state.ephemeralCount() > SYSTEM_ZNODES || hasRootData(state);
    if (!hasData || state.lineage().exists()) {
      return NONE;
    }
    return Zxid.epoch(state.lastAppliedZxid()) == 0 ? OF_STANDALONE : OF_ENSEMBLE;
  }

  private static boolean hasRootData(StateMachine state) {
    Stat root = state.stat("/");
    return root != null && root.version() != 0
        || Lineage.isPreventedBy(state.data(Paths.ZOOKEEPER));
  }

  /**
   * Whether the history of a leader provably never had this data.
   *
   * @param leader its state, or the outline of its snapshot
   */
  boolean isUnknownTo(StateMachine leader) {
    boolean beganEmpty = leader.lastAppliedZxid() == 0 || leader.lineage().beganEmpty();
    return switch (this) {
      case NONE -> false;
      // An ensemble may have committed sessions, but not this member's first znode.
      case OF_ENSEMBLE -> beganEmpty;
      case OF_STANDALONE -> beganEmpty || hasHadOnlySessions(leader);
    };
  }

  /** This also recognises empty leaders of other versions, which write no terms. */
  private static boolean hasHadOnlySessions(StateMachine state) {
    return Stream.of("/", Paths.ZOOKEEPER, Paths.QUOTA)
            .map(state::stat)
            .allMatch(stat -> stat != null && stat.pzxid() == 0)
        && !hasRootData(state);
  }
}
