package conclave.replica.tracking;

import conclave.replica.Submission;
import conclave.state.SessionExpiry;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that this member knows something of. The parts of {@link SessionTable} share them.
 */
final class SessionEntries {
  static final class Entry {
    /** Null if the session isn't monitored here, and so has no connection. Any thread reads it. */
    volatile SessionExpiry.@Nullable Handle handle;

    /** Requests whose replies must leave in this order, or null. */
    @Nullable ArrayDeque<Submission> unanswered;

    /** Where the session's requests come from. */
    long source;

    /** The transaction that ended the session, while requests from before it may arrive; or 0. */
    long endZxid;

    /** The latest {@link SessionMove} that this member knows of, or 0. */
    long moveZxid;

    /** The last activity that this learner has reported. */
    long reportedHeardMs = Long.MIN_VALUE;

    /** Whether only this member knows the session. */
    boolean isLocal;

    /** Whether the transaction that ends the session is in flight. */
    boolean isClosing;
  }

  final Map<Long, Entry> byId = new ConcurrentHashMap<>();
  private final boolean hostsObservers;

  /** Whether this member leads, or is standalone. */
  boolean monitorsAll;

  SessionEntries(boolean hostsObservers) {
    this.hostsObservers = hostsObservers;
  }

  Entry of(long id) {
    return byId.computeIfAbsent(id, absent -> new Entry());
  }

  /** Forgets a session if nothing in its entry is needed. */
  void release(long id, Entry entry) {
    if (entry.handle == null
        && entry.unanswered == null
        && entry.endZxid == 0
        && (entry.source == 0 || !monitorsAll && !hostsObservers)) {
      byId.remove(id);
    }
  }
}
