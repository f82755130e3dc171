package conclave.replica.role;

import conclave.consensus.Membership;
import conclave.consensus.Memberships;
import conclave.consensus.Proposal;
import conclave.protocol.LoggedTxn;
import conclave.protocol.QuorumPacket;
import conclave.state.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * The ensemble's configuration as a learner gets it from its leader. Without {@code
 * reconfigEnabled}, each member uses the configuration in its own file, and this class does
 * nothing.
 */
final class LearnerConfiguration {
  private final ReplicaContext context;
  private final Memberships memberships;

  /** The leader's configuration when this member was synchronised. */
  private @Nullable Membership leaders;

  LearnerConfiguration(ReplicaContext context) {
    this.context = context;
    this.memberships = context.memberships;
  }

  /** Throws MalformedRecordException if the transaction has an invalid configuration. */
  void check(LoggedTxn txn) {
    if (memberships.mayChange()) {
      Configurations.in(txn.txn());
    }
  }

  void logged(Proposal proposal) {
    seen(memberships.mayChange() ? Configurations.in(proposal) : null);
  }

  void installed(StateMachine snapshot) {
    seen(memberships.mayChange() ? Configurations.in(snapshot) : null);
  }

  private void seen(@Nullable Membership later) {
    if (later != null) {
      memberships.seen(later);
    }
  }

  /** NEWLEADER contains the leader's configuration. */
  void newLeader(String text) {
    if (!memberships.mayChange()) {
      return;
    }
    leaders = Membership.parse(text);
    Membership latest = leaders;
    // The tree contains everything that the log had at the start, committed or not.
    Membership inTree = Configurations.in(context.state());
    if (inTree != null && inTree.version() > leaders.version()) {
      latest = inTree;
    }
    for (Proposal proposal : context.history.tail()) {
      Membership next = Configurations.in(proposal);
      latest = next == null ? latest : next;
    }
    memberships.adopt(leaders, latest);
  }

  /** This member is synchronised: the leader's configuration is in force, unless it's in flight. */
  void synchronised() {
    if (leaders != null && !isInFlight(leaders)) {
      memberships.activate(leaders);
    }
  }

  /** ZooKeeper's leaders also send a configuration that isn't committed. */
  private boolean isInFlight(Membership configuration) {
    for (Proposal proposal : context.history.tail()) {
      Membership next = Configurations.in(proposal);
      if (next != null && next.version() == configuration.version()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the configuration that the leader has put in force, or null if it isn't known here. */
  @Nullable Membership activate(QuorumPacket packet) {
    Membership next = memberships.newest();
    if (!memberships.mayChange() || next.version() != packet.zxid()) {
      return null;
    }
    memberships.activate(next);
    return next;
  }
}
