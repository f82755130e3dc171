package conclave.etcd.host;

import conclave.keyspace.KeyRange;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;

/** Receives what the calls do, without their values. Called on the event loop of each call. */
public interface CallObserver {

  /** The result of a transaction that has taken its branch for failure. */
  String COMPARE_FAILED = "compare failed";

  /** The result of a call that its client has given up. */
  String CANCELLED = "canceled by the client";

  /** The client of a call. */
  interface Client {
    String address();

    /** Empty without one. */
    String user();

    String tenant();
  }

  /** A connection of gRPC, or one JSON call. Its user is the latest one. */
  interface Connection extends Client {
    long watcherCount();

    /** Streams, and calls that wait, for example for a lock. */
    long openCalls();
  }

  default void opened(Connection connection, ScheduledExecutorService eventLoop) {}

  default void closed(Connection connection) {}

  /**
   * Counts a new connection, or a message in a stream.
   *
   * @param key empty for none
   * @param result empty for success
   */
  default void count(Client client, String operation, byte[] key, String result) {}

  /** An operation on a key, or on a range that begins with it. */
  record Access(String operation, boolean isWrite, byte[] key) {}

  /** A call that has ended. Valid only while it is passed. Times are monotonic. */
  interface Ended extends Client {
    /** For example {@code range}. */
    String method();

    /** A number that most other methods don't have. */
    int methodHash();

    /** Whether it counts towards the latency. Other calls may wait by design. */
    boolean isTimed();

    /** Empty for success. */
    String result();

    /** At least one; its key is empty if the call has none. */
    List<Access> accesses();

    long requestBytes();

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
