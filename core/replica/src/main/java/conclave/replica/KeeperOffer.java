package conclave.replica;

/**
 * Whether this member of an ensemble offers ClickHouse Keeper's writes. The leader decides, before
 * a member serves and whenever the voters change, by their {@link Announcements}.
 */
final class KeeperOffer {
  private final ReplicaContext context;
  private boolean isMade;

  KeeperOffer(ReplicaContext context) {
    this.context = context;
  }

  boolean isMade() {
    return isMade;
  }

  void update(boolean areOffered) {
    boolean isWithdrawn = isMade && !areOffered;
    isMade = areOffered;
    // First: a client that isn't found below reads the new flags.
    announce();
    if (isWithdrawn) {
      context.host.info(
          "ClickHouse Keeper's writes are off until all voters are known to have them. Closing the connections that have read the feature flags.");
      context.sessions.disconnect(Client::hasReadKeeperFlags);
    }
  }

  /** Shows the decision to the readers of the current state. */
  void announce() {
    context.state().announceKeeperWrites(isMade);
  }
}
