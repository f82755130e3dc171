package conclave.replica.role;

import java.util.List;

/** The observers that a follower hosts, for monitoring. Thread-safe for readers. */
public final class HostedObservers {
  private volatile List<Long> ids = List.of();

  HostedObservers() {}

  /** The ids of the synchronised observers. */
  public List<Long> ids() {
    return ids;
  }

  void ids(List<Long> newIds) {
    ids = newIds;
  }
}
