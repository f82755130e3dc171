package conclave.etcd.host;

import conclave.keyspace.KeyRange;
import java.util.List;
import java.util.OptionalLong;

/** Receives what the calls do, without their values. Called on the event loop of each call. */
public interface CallObserver {
  CallObserver NONE = new CallObserver() {};

  /** The client of a call. */
  interface Client {
    String address();

    /** Empty without one. */
    String user();

    String tenant();
  }

  /** An operation on a key, or on a range that begins with it. */
  record Access(String operation, boolean isWrite, byte[] key) {}

  /**
   * A call for keys or leases that has ended. Valid only while it is passed. Times are monotonic.
   */
  interface Ended extends Client {
    /** For example {@code range}. */
    String method();

    List<Access> accesses();

    /** Of the request and the reply. */
    long bytes();

    long receivedNanos();

    /** How long it has waited for its quota and its turn. */
    long turnNanos();

    /** Its transaction; 0 without one. */
    long zxid();

    /** When the replica's answer has arrived; empty if it has needed none. */
    OptionalLong resumedNanos();

    /** How long the pieces of its reply have waited for the socket. */
    long unreadNanos();
  }

  default void ended(Ended call, long nowNanos) {}

  /** Events of these keys were sent to a watcher. */
  default void sentEvents(Client client, List<byte[]> keys, long bytes) {}

  /** What a client does with a lease. */
  enum LeaseUse {
    GRANT,
    RENEWAL,
    REVOCATION
  }

  default void usedLease(Client client, long id, LeaseUse use) {}

  /** A transaction has deleted keys of a range. */
  default void deleted(Client client, KeyRange range, long count, long zxid) {}

  /** A call was refused because the port's memory or the keys' quota is used up. */
  default void reachedLimit(Client client, String message) {}
}
