package conclave.replica.features;

import conclave.replica.Client;
import conclave.replica.ReplicaState;
import conclave.replica.tracking.SessionTable;

/**
 * Whether this member of an ensemble offers ClickHouse Keeper's writes. The leader decides, before
 * a member serves and whenever the voters change, by their {@link Announcements}.
 */
public final class KeeperOffer {
  private final ReplicaState replica;
  private final SessionTable sessions;
  private boolean isMade;

  public KeeperOffer(ReplicaState replica, SessionTable sessions) {
    this.replica = replica;
    this.sessions = sessions;
  }

  public boolean isMade() {
    return isMade;
  }

  public void update(boolean areOffered) {
    boolean isWithdrawn = isMade && !areOffered;
    isMade = areOffered;
    // First: a client that isn't found below reads the new flags.
    announce();
    if (isWithdrawn) {
      replica.host.info(
          "ClickHouse Keeper's writes are off until all voters are known to have them. Closing the connections that have read the feature flags.");
      sessions.disconnect(Client::hasReadKeeperFlags);
    }
  }

  /** Shows the decision to the readers of the current state. */
  public void announce() {
    replica.state().announceKeeperWrites(isMade);
  }
}
