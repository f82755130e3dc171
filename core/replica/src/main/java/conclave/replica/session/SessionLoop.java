package conclave.replica.session;

import conclave.protocol.ClientInfo;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.KeeperState;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.WatcherEvent;
import conclave.protocol.Xid;
import conclave.replica.Delivery;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.admission.Admission;
import conclave.replica.admission.LoopAdmission;
import conclave.replica.admission.TenantRules;
import conclave.replica.admission.Tenants;
import conclave.replica.admission.WatchLimit;
import conclave.state.Caller;
import conclave.state.ClientQuotas;
import conclave.state.StateMachine;
import conclave.state.WatchEvent;
import conclave.state.WatchTable;
import conclave.state.Watcher;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client sessions of one event loop: passes on what the replica has delivered, limits the
 * requests in process, and lets tenants take turns with expensive reads. The abstract methods are
 * the server around the sessions. Belongs to the event loop's thread.
 */
public abstract class SessionLoop {
  /** Longer replies are refused, because clients close the connection instead of reading them. */
  public static final int MAX_REPLY_BYTES = 64 * 1024 * 1024;

  private static final int SCRATCH_BYTES = 8 * 1024;

  /** A buffer that a large reply has extended beyond this is not kept. */
  private static final int LARGEST_KEPT_SCRATCH = 4 * 1024 * 1024;

  /** Setting or removing a watch takes as long as so many bytes of a reply. */
  static final int WATCH_BYTES = 200;

  /** The same for opening or closing a connection. */
  static final int CONNECTION_BYTES = 16 * 1024;

  /** The least for any reply. */
  static final int REPLY_BYTES = 128;

  private final DeliveryGate gate = new DeliveryGate(this);
  private final Reads reads = new Reads(this);
  private final LoopAdmission<ClientSession> queues = new LoopAdmission<>(this::settings);
  private final Set<LongReply> longReplies = new LinkedHashSet<>();
  private @Nullable Tenants tenants;

  /** Whether {@link #drain} has left deliveries for later. */
  private boolean isBehind;

  private JuteWriter scratch = newScratch();
  private @Nullable WatchEvent lastEvent;
  private byte[] lastEventFrame = {};
  private boolean lastEventIsForAll;

  /** Requests that the replica hasn't answered; any thread. */
  public final int inFlight() {
    return queues.inFlight();
  }

  /** Bytes of these requests, without small ones; any thread. */
  public final long requestBytes() {
    return queues.requestBytes();
  }

  /** The clients by tenant, with what they have used. */
  public final Tenants tenants() {
    if (tenants == null) {
      tenants = admission().newTenants();
    }
    return tenants;
  }

  TenantRules rules() {
    return tenants().rules();
  }

  /**
   * Applies changed quotas of clients; {@link ClientSession#updateTenant} must follow for each
   * session.
   */
  public final void updateQuotas(ClientQuotas quotas) {
    tenants().updateQuotas(quotas);
  }

  // --- deliveries

  /**
   * Passes on what the replica has delivered, then continues the sessions that waited for it, for
   * one turn: see {@link #hasReady}. Their reads come last, because a read shows the newest state,
   * and the events of that state may be anywhere among the deliveries.
   */
  public void processDeliveries() {
    drain();
    releaseThrottled();
    while (!isTurnOver()) {
      ClientSession next = queues.pollReady();
      if (next == null) {
        break;
      }
      next.proceed();
      drain();
      releaseThrottled();
    }
  }

  /** The event loop has looked at its sockets, so reads that have waited for that can continue. */
  public void beginTurn() {
    queues.beginTurn();
  }

  /** Whether {@link #beginTurn} and {@link #processDeliveries} must follow. */
  public boolean hasReady() {
    return isBehind || queues.hasReady();
  }

  /** Whether the reads that come next must wait, so that other clients are served in between. */
  boolean isTurnOver() {
    return isBehind || queues.isTurnOver();
  }

  /**
   * Counts work for a session towards the turn.
   *
   * @param bytes of a reply that takes as long
   */
  void charge(ClientSession session, long bytes) {
    queues.charge(session.tenant(), bytes);
  }

  /** The events that one turn passes on. */
  long eventsPerTurn() {
    return settings().turnBytes() / Delivery.WORK_BYTES;
  }

  /**
   * Like {@link #drain}, but leaves a backlog to {@link #processDeliveries}. Returns whether
   * clients may see the tree.
   */
  boolean catchUp() {
    return !isBehind && drain() && !isPaused();
  }

  /** Lets all sessions wait if the member may not answer them. */
  void checkPermission() {
    gate.checkPermission();
  }

  /** Whether the sessions wait for the end of an election, or for the member's permission. */
  public final boolean isPaused() {
    return gate.isPaused();
  }

  /**
   * Passes on what the replica has delivered, and returns whether that was everything. Millions of
   * events take several turns, so that heartbeats are answered in between.
   */
  public boolean drain() {
    isBehind = false;
    long count = 0;
    for (Delivery delivery = gate.poll(); delivery != null; delivery = gate.poll()) {

      count += delivery instanceof Delivery.Events fired ? fired.watchers().size() : 1;
      if (delivery instanceof Submission submission) {
        ClientSession session = (ClientSession) submission.client();
        queues.answered(session.tenant(), submission.requestBytes());
        session.answered(submission);
      } else if (delivery instanceof Delivery.Event fired) {
        ((ClientSession) fired.client()).notify(fired.event());
      } else if (delivery instanceof Delivery.Events fired) {
        for (Watcher watcher : fired.watchers()) {
          ((ClientSession) watcher).notify(fired.event());
        }
      } else if (delivery instanceof Delivery.Close close) {
        ((ClientSession) close.client()).link().close();
      }
      if (count > eventsPerTurn() && gate.hasMore()) {
        isBehind = true;
        return false;
      }
    }
    return true;
  }

  /** The session can continue; {@link #processDeliveries} does that. */
  public void ready(ClientSession session) {
    queues.ready(session);
  }

  // --- limits

  LoopAdmission<ClientSession> queues() {
    return queues;
  }

  private void releaseThrottled() {
    queues.releaseIfCaughtUp();
    for (ClientSession next = queues.pollThrottled(); next != null; next = queues.pollThrottled()) {
      next.requests().proceed();
    }
  }

  /** Whether {@link #checkTimedWaits} must be called some milliseconds later. */
  public boolean hasTimedWaits() {
    return queues.hasOverQuota() || queues.hasBehindAudit() || isPaused() || !longReplies.isEmpty();
  }

  /** Ends the waits for quotas, memory, the audit log and a leader that have lasted long enough. */
  public void checkTimedWaits() {
    queues.releaseWithinQuota(nowNanos());
    if (!isAuditFull()) {
      queues.releaseAfterAudit();
    }
    gate.closeOverdue();
    List.copyOf(longReplies).forEach(LongReply::check);
  }

  // --- for the sessions

  Reads reads() {
    return reads;
  }

  Set<LongReply> longReplies() {
    return longReplies;
  }

  /** What a reply may occupy without a reservation, so that small reads never wait for memory. */
  int unreservedBytes() {
    return settings().pieceBytes() / 4;
  }

  /** An empty writer for one reply. */
  JuteWriter scratch() {
    if (scratch.array().length > LARGEST_KEPT_SCRATCH) {
      scratch = newScratch();
    }
    scratch.reset();
    return scratch;
  }

  private static JuteWriter newScratch() {
    return new JuteWriter(SCRATCH_BYTES, MAX_REPLY_BYTES);
  }

  /** The frame of an event, encoded once for all of its watchers. */
  byte[] frameOf(WatchEvent event) {
    encodeOnce(event);
    return lastEventFrame;
  }

  /** Whether every client has READ permission for the event's znode. */
  boolean isForAll(WatchEvent event) {
    encodeOnce(event);
    return lastEventIsForAll;
  }

  @SuppressWarnings("ReferenceEquality") // all watchers of one change get the same instance
  private void encodeOnce(WatchEvent event) {
    if (event != lastEvent) {
      lastEvent = event;
      lastEventFrame = encode(event);
      lastEventIsForAll = event.isVisibleTo(List.of(), settings().schemes());
    }
  }

  private byte[] encode(WatchEvent event) {
    JuteWriter writer = scratch();
    writer.writeInt(0);
    ReplyHeader.write(writer, Xid.NOTIFICATION, event.zxid(), 0);
    new WatcherEvent(event.type().code(), KeeperState.SYNC_CONNECTED.code(), event.path())
        .write(writer);
    writer.putInt(0, writer.length() - 4);
    return writer.toByteArray();
  }

  // --- the server

  protected abstract SessionSettings settings();

  /** The sessions of all connections. */
  protected abstract Stream<ClientSession> sessions();

  /** Monotonic time. */
  protected abstract long nowNanos();

  /** Which clients this server accepts. */
  protected abstract Serving serving();

  // --- the replica

  /**
   * Until when the member may answer, in monotonic milliseconds; the maximum outside of an
   * ensemble's term.
   */
  protected long answersUntilMs() {
    return Long.MAX_VALUE;
  }

  /** Whether {@link #answersUntilMs} rests on syncLimit, and so may outlast a session. */
  protected boolean usesSyncLimit() {
    return false;
  }

  /**
   * Whether the leader may be ending a session that it has last known to be active at that time.
   */
  final boolean mayHaveExpired(long activeMs, int timeoutMs) {
    return nowNanos() / 1_000_000 - activeMs >= timeoutMs && answersUntilMs() != Long.MAX_VALUE;
  }

  /** For how long sessions wait after {@link #answersUntilMs}. */
  protected long electionPauseMs() {
    return 0;
  }

  protected abstract long newSessionId();

  /** Passes a request to the replica, which looks at it after {@link #flush} at the latest. */
  protected abstract void submit(Submission submission);

  /** Passes on that a session's connection has ended. */
  protected abstract void detach(ClientSession session);

  protected abstract void flush();

  /** Puts a delivery where {@link #poll} finds it. Called by the replica. */
  protected abstract void offer(Delivery delivery);

  /** The next delivery of the replica, or null. */
  protected abstract @Nullable Delivery poll();

  /** Whether {@link #poll} would return something. */
  protected abstract boolean hasDeliveries();

  // --- the tree

  protected abstract long lastAppliedZxid();

  /**
   * Writes the reply to a read, header and body. Changes may be applied meanwhile, but the reply is
   * of one zxid.
   *
   * @return the error in the header
   */
  protected abstract ErrorCode reply(int xid, Request request, Caller caller, JuteWriter out);

  /** Looks at the tree while no change is applied. */
  protected abstract <T> T look(Function<StateMachine, T> question);

  /** Watches of these sessions. Changed only inside of {@link #look}. */
  protected abstract WatchTable watches();

  // --- limits and figures

  /** The limits that all event loops share. */
  protected abstract Admission admission();

  /** Whether writes must wait, because too many lines of the audit log are unwritten. */
  protected boolean isAuditFull() {
    return false;
  }

  /** The number of the server's event loops for sessions. */
  protected int loopCount() {
    return 1;
  }

  /** The approximate number of all sessions. */
  protected abstract long sessionCount();

  /** The memory of watches on all event loops. Inside of {@link #look}. */
  protected WatchLimit.Usage watchUsage(ClientSession session) {
    return new WatchLimit.Usage(
        watches().bytes(session),
        session.watchCount().bytes(),
        watches().bytes(),
        watches().renewedBytes(),
        0);
  }

  /** The client's identities as {@code whoAmI} shows them. */
  protected abstract List<ClientInfo> whoAmI(List<Id> ids);

  protected abstract void count(SessionFigure figure, long amount);
}
