package conclave.replica.tracking;

import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.replica.Client;
import conclave.replica.ExpiryPause;
import conclave.replica.ReplicaConfig;
import conclave.replica.Submission;
import conclave.replica.tracking.SessionEntries.Entry;
import conclave.state.Outcome;
import conclave.state.SessionExpiry;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What this member knows of each session during one term: whether it lives, and the source of its
 * requests. {@link SessionTimeouts} has its expiry, {@link ReplyOrder} its requests in flight.
 * {@link SessionConnections} has the connections, which can outlive a term.
 *
 * <p>A leader and a standalone server monitor all sessions and let them expire. A learner knows the
 * sessions of its own clients, and reports to the leader which of them were active.
 *
 * <p>Belongs to the replica's thread, except {@link #handles}.
 */
public final class SessionTable {

  /** Whether a request may be executed. */
  public enum Admission {
    OK,
    /** The session sends its requests by way of another server or connection. */
    MOVED,
    EXPIRED
  }

  /** The source of requests of this member's own clients. Other sources are links to learners. */
  public static final long HERE = -1;

  /** The source of this member's own requests, and of a session that hasn't sent any. */
  public static final long NONE = 0;

  private record Ended(long id, long zxid) {}

  public final SessionTimeouts timeouts;
  public final ReplyOrder replies;

  private final SessionEntries entries;
  private final int serverId;
  private final boolean hasLocalSessions;
  private final LongSupplier clockMs;
  private final LongPredicate isInTree;
  private final SessionConnections connections = new SessionConnections();

  private final ArrayDeque<Ended> ended = new ArrayDeque<>();
  private long pingedZxid;
  private long answeredZxid;

  /**
   * @param clockMs monotonic milliseconds
   * @param isInTree whether the replicated state has a session with that id
   * @param answered receives each request of a client with its outcome, except renewals
   */
  public SessionTable(
      ReplicaConfig config,
      ExpiryPause pause,
      LongSupplier clockMs,
      LongPredicate isInTree,
      Consumer<Submission> answered) {
    ReplicaConfig.Ensemble ensemble = config.ensemble();
    this.serverId = config.serverId() & 0xff;

    this.hasLocalSessions = ensemble != null && ensemble.localSessions();
    this.entries = new SessionEntries(ensemble != null && ensemble.observerMasters());
    this.clockMs = clockMs;
    this.isInTree = isInTree;
    this.timeouts =
        new SessionTimeouts(entries, config.tickTimeMs(), pause, clockMs, id -> closed(id, null));
    this.replies = new ReplyOrder(entries, this::renew, answered);
  }

  /** Closes all connections, returns their requests as lost, and ends the local sessions. */
  public void closeAll() {
    entries.byId.keySet().forEach(replies::loseRequests);
    entries.byId.forEach((id, entry) -> {
      connections.remove(id, null);
      entry.isLocal = false;
      timeouts.stopMonitoring(id, entry);
    });
  }

  /**
   * Forgets what belongs to the last term. Connections, their requests and local sessions stay,
   * each with its whole timeout.
   */
  public void beginTerm() {
    timeouts.beginTerm();
    entries.byId.forEach((id, entry) -> {
      SessionExpiry.Handle handle = entry.handle;
      if (handle != null && (entry.isLocal || connections.of(id) != null)) {
        timeouts.adopt(handle);
      } else {
        entry.handle = null;
      }
      entry.source = NONE;
      entry.endZxid = 0;
      entry.isClosing = false;
      entries.release(id, entry);
    });
    ended.clear();
    entries.monitorsAll = false;
  }

  /** As {@link #beginTerm}, and monitors these sessions. Each has its whole timeout left. */
  public void monitorAll(Map<Long, Integer> timeoutsMs) {
    beginTerm();
    entries.monitorsAll = true;
    timeoutsMs.forEach((id, timeoutMs) -> timeouts.monitor(entries.of(id), id, timeoutMs));
  }

  // --- what is known

  /** The monitored sessions; any thread. */
  public Collection<SessionExpiry.Handle> handles() {
    return entries.byId.values().stream()
        .map(entry -> entry.handle)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Includes sessions that have just ended; any thread. */
  public int size() {
    return entries.byId.size();
  }

  /** Whether the session exists and isn't about to end. */
  public boolean isAlive(long id) {
    Entry entry = entries.byId.get(id);
    return entry == null
        ? isInTree.test(id)
        : !entry.isClosing && (entry.handle != null || isInTree.test(id));
  }

  /** Whether only this member knows the session. */
  public boolean isLocal(long id) {
    Entry entry = entries.byId.get(id);
    return entry != null && entry.isLocal;
  }

  // --- begin and end

  /** A session was created, by a client of this member or elsewhere. */
  public SessionExpiry.@Nullable Handle created(long id, int timeoutMs, @Nullable Client by) {
    Entry entry = by != null || entries.monitorsAll ? entries.of(id) : entries.byId.get(id);
    if (entry == null) {
      return null;
    }
    if (by != null) {
      connections.attach(id, by);
    }
    return by != null || entries.monitorsAll
        ? timeouts.monitor(entry, id, timeoutMs)
        : entry.handle;
  }

  public SessionExpiry.@Nullable Handle createdLocal(long id, int timeoutMs, Client by) {
    entries.of(id).isLocal = true;
    return created(id, timeoutMs, by);
  }

  /** A local session is being created in the ensemble. Returns its timeout in milliseconds. */
  public int upgrade(long id) {
    Entry entry = entries.of(id);
    SessionExpiry.Handle handle = entry.handle;
    if (handle == null) {
      throw new IllegalStateException("no session 0x" + Long.toHexString(id));
    }
    entry.isLocal = false;
    entry.source = HERE;
    return handle.timeoutMs();
  }

  /** The transaction that ends a session is in flight. */
  public void closing(long id, long zxid) {
    Entry entry = entries.of(id);
    entry.isClosing = true;
    entry.source = NONE;
    if (hasLocalSessions) {
      entry.endZxid = zxid;
      ended.addLast(new Ended(id, zxid));
    }
  }

  /** A session has ended. Closes its connection, unless that asked for it. */
  public void closed(long id, @Nullable Client by) {
    Entry entry = entries.byId.get(id);
    if (entry != null) {
      connections.remove(id, by);
      entry.isClosing = false;
      entry.isLocal = false;
      entry.source = NONE;
      timeouts.stopMonitoring(id, entry);
    }
  }

  /**
   * Forgets sessions that ended before all learners had applied their end. To be called when all
   * learners have answered a PING that was sent after the last call.
   *
   * <p>A learner that has applied the end of a session sends no more requests of it. It answers a
   * PING before it applies what arrived together with it, so a second answer is needed.
   */
  public void forgetEnded(long committedZxid) {
    while (!ended.isEmpty() && ended.getFirst().zxid() <= answeredZxid) {
      Ended first = ended.removeFirst();
      Entry entry = entries.byId.get(first.id());
      if (entry != null && entry.endZxid == first.zxid()) {
        entry.endZxid = 0;
        entries.release(first.id(), entry);
      }
    }
    answeredZxid = pingedZxid;
    pingedZxid = committedZxid;
  }

  // --- connections

  /** Whether the connection was told to close. What it still sends is too late. */
  public boolean isClosed(Client client) {
    return connections.isClosed(client);
  }

  /** The sessions whose connections are open. */
  public List<Long> connected() {
    return connections.openSessions();
  }

  /** Closes connections; their sessions stay. */
  public void disconnect(Predicate<Client> which) {
    connections.closeIf(which);
  }

  /** Whether a request's connection is open, and has or awaits its session. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isWanted(Submission submission) {
    Client client = submission.client();
    return !submission.isCancelled()
        && !isClosed(client)
        && (submission.request() instanceof Request.CreateSession
            || connections.of(submission.caller().sessionId()) == client);
  }

  /**
   * Closes a session's connection, and returns its requests as lost. A local session ends, because
   * no leader could settle these requests when its client reconnects.
   */
  public void abandon(long id) {
    replies.loseRequests(id);
    if (isInTree.test(id)) {
      connections.closeConnectionOf(id);
    } else {
      closed(id, null);
    }
  }

  /** A client has reconnected. Its other connections here can't send anything from now on. */
  public void renewing(Submission renewal) {
    long id = renewal.caller().sessionId();
    Entry entry = entries.of(id);
    connections.closeConnectionOf(id);
    SessionExpiry.Handle handle = entry.handle;
    if (handle != null) {
      // The answer waits for the writes in flight, which may be slow.
      handle.touch(clockMs.getAsLong());
    }
    if (entry.unanswered != null) {
      for (Submission earlier : entry.unanswered) {
        if (earlier.isRenewal()) {
          connections.close(earlier.client());
        }
      }
    }
    replies.expect(renewal);
  }

  private void renew(Submission renewal) {
    long id = renewal.caller().sessionId();
    if (renewal.outcome().error() == ErrorCode.OK && isAlive(id)) {
      Entry entry = entries.of(id);
      int timeoutMs = ((Request.CreateSession) renewal.request()).timeoutMs();
      SessionExpiry.Handle handle = timeouts.monitor(entry, id, timeoutMs);
      handle.timeoutMs(timeoutMs);
      handle.touch(clockMs.getAsLong());
      connections.attach(id, renewal.client());
      renewal.done(renewal.outcome(), handle);
    }
  }

  /** A connection has ended. */
  public void detach(long id, Client client) {
    if (!connections.detach(id, client)) {
      return;
    }
    Entry entry = entries.of(id);
    if (!entries.monitorsAll && !entry.isLocal) {
      timeouts.disconnected(entry);
      timeouts.stopMonitoring(id, entry);
    }
  }

  // --- where requests come from

  /**
   * Decides whether a request is executed. The first source after an election is believed. Later a
   * session moves only by {@link #move}, as in ZooKeeper.
   *
   * <p>Differs from ZooKeeper in closing a session: a late request from a server that the client
   * has left must not end the session. ZooKeeper's own learners need its behaviour, and their
   * requests to close have the source {@link #NONE}.
   */
  public Admission admit(long id, int opCode, long source) {
    boolean creates = opCode == OpCode.CREATE_SESSION.code();
    Entry entry = entries.byId.get(id);
    if (creates && entry != null) {
      // An id can return when the calendar was set back.
      entry.endZxid = 0;
    }
    if (source == NONE) {
      return Admission.OK;
    }
    if (entry != null && entry.isLocal) {
      return source == HERE ? Admission.OK : Admission.MOVED;
    }
    boolean closes = opCode == OpCode.CLOSE_SESSION.code();
    boolean alive = isAlive(id);
    if (!creates && !closes && isExpired(id, entry, alive, source)) {
      return Admission.EXPIRED;
    }
    // An unknown session is local to a learner. No transaction ends it, so nothing is kept of it.
    if (creates || alive && !closes) {
      entry = entries.of(id);
      entry.source = entry.source == NONE ? source : entry.source;
    }
    return entry == null || entry.source == NONE || entry.source == source
        ? Admission.OK
        : Admission.MOVED;
  }

  /** Without local sessions, the replicated state decides. */
  private boolean isExpired(long id, @Nullable Entry entry, boolean alive, long source) {
    boolean isOfThisServer = source == HERE || id >>> 56 == serverId;
    return hasLocalSessions && (entry != null && entry.endZxid != 0 || !alive && isOfThisServer);
  }

  /**
   * A client has reconnected elsewhere. Returns false if the session is unknown, or local to
   * another member.
   */
  public boolean move(long id, long source) {
    Entry entry = entries.byId.get(id);
    if (entry != null && entry.isLocal) {
      return true;
    }
    // The creation may be in flight here, while the client has the reply of another member.
    if ((entry == null || entry.source == NONE) && !isAlive(id)) {
      return false;
    }
    entries.of(id).source = source;
    return true;
  }

  /** This leader has ordered a {@link SessionMove}. */
  public void moveOrdered(long id, long zxid) {
    entries.of(id).moveZxid = zxid;
  }

  /** A {@link SessionMove} is applied: the client has left its connections that exist by now. */
  public void moveApplied(long id, long zxid) {
    Entry entry = entries.byId.get(id);
    if (entry != null) {
      entry.moveZxid = Math.max(entry.moveZxid, zxid);
      connections.closeConnectionOf(id);
      for (Submission earlier : replies.unanswered(id)) {
        if (earlier.isRenewal() && earlier.isAnswered()) {
          earlier.done(Submission.LOST, null);
        }
      }
    }
  }

  /**
   * Answers a renewal, unless its client has reconnected once more.
   *
   * @param moveZxid of its {@link SessionMove}; negative if the leader logs none
   */
  public void answerRenewal(Submission renewal, Outcome outcome, long moveZxid) {
    boolean isOutdated =
        moveZxid > 0 && entries.of(renewal.caller().sessionId()).moveZxid > moveZxid;
    replies.answer(renewal, isOutdated ? Submission.LOST : outcome, null);
  }

  /** Gives a session to the learner at a link, unless it has moved after that transaction. */
  public void claim(long id, long appliedZxid, long link) {
    Entry entry = entries.byId.get(id);
    SessionExpiry.Handle handle = entry == null ? null : entry.handle;
    if (entry != null
        && handle != null
        && !entry.isLocal
        && !entry.isClosing
        && entry.moveZxid <= appliedZxid) {
      entry.source = link;
      handle.touch(clockMs.getAsLong());
    }
  }
}
