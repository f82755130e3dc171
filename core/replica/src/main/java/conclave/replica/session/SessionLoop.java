package conclave.replica.session;

import conclave.protocol.Acl;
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
import conclave.replica.fairness.FairQueue;
import conclave.state.AclRules;
import conclave.state.Caller;
import conclave.state.ClientQuota;
import conclave.state.StateMachine;
import conclave.state.WatchEvent;
import conclave.state.WatchTable;
import conclave.state.Watcher;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The client sessions of one event loop: passes on what the replica has delivered, limits the
 * requests in process, and lets tenants take turns with expensive reads. The abstract methods are
 * the server around the sessions. Belongs to the event loop's thread.
 */
public abstract class SessionLoop {
  /** Larger replies can't be sent. */
  public static final int MAX_REPLY_BYTES = 64 * 1024 * 1024;

  private static final int SCRATCH_BYTES = 8 * 1024;

  /** A buffer that a large reply has extended beyond this is not kept. */
  private static final int LARGEST_KEPT_SCRATCH = 4 * 1024 * 1024;

  /** Less work counts for a tenant only while sessions wait. */
  private static final int COUNTED_BYTES = 16 * 1024;

  /** Setting or removing a watch takes as long as so many bytes of a reply. */
  static final int WATCH_BYTES = 200;

  /** The same for opening or closing a connection. */
  static final int CONNECTION_BYTES = 16 * 1024;

  /** The least for any reply. */
  static final int REPLY_BYTES = 128;

  private final Reads reads = new Reads(this);
  private final Tenants tenants = new Tenants(name -> settings().rates().remove(name));
  private TenantRules rules = TenantRules.NONE;

  /** Sessions that can continue. */
  private final FairQueue<Object, ClientSession> ready = new FairQueue<>();

  private long turnBytes;

  /** Whether {@link #drain} has left deliveries for later. */
  private boolean isBehind;

  /** Sessions that aren't read until fewer requests are in process. */
  private final ArrayDeque<ClientSession> throttled = new ArrayDeque<>();

  /** Sessions whose next request waits for the request throttle. */
  private final ArrayDeque<ClientSession> held = new ArrayDeque<>();

  /** Sessions whose next request waits because their tenant exceeds its quota. */
  private final ArrayDeque<ClientSession> overQuota = new ArrayDeque<>();

  private JuteWriter scratch = newScratch();
  private @Nullable WatchEvent lastEvent;
  private byte[] lastEventFrame = {};
  private boolean lastEventIsForAll;

  /** Written by the event loop alone. */
  private volatile int inFlight;

  /** Bytes of these requests, without small ones. Written by the event loop alone. */
  private volatile long requestBytes;

  /** The number of tenants with requests in flight. */
  private int tenantsInFlight;

  /** Requests that were answered since the oldest of {@link #throttled} was added. */
  private long answeredSinceThrottling;

  /** Requests that the replica hasn't answered; any thread. */
  public final int inFlight() {
    return inFlight;
  }

  /** Bytes of these requests, without small ones; any thread. */
  public final long requestBytes() {
    return requestBytes;
  }

  /** The clients by tenant, with what they have used. */
  public final Tenants tenants() {
    return tenants;
  }

  TenantRules rules() {
    return rules;
  }

  /**
   * Applies changed quotas of clients; {@link ClientSession#updateTenant} must follow for each
   * session.
   */
  public final void updateQuotas(Map<String, ClientQuota> quotas) {
    if (!rules.quotas().equals(quotas)) {
      rules = new TenantRules(quotas, settings().schemes());
    }
  }

  /** A new connection's tenant, or that of one whose identities or quotas have changed. */
  Tenant connected(String name) {
    Tenant tenant = tenants.connected(name);
    ClientQuota quota = rules.quotaOf(name);
    tenant.limit(
        quota,
        quota.hasRates()
            ? settings().rates().computeIfAbsent(name, absent -> new TenantRates(nowNanos()))
            : null);
    return tenant;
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
      ClientSession next = ready.poll();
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
    turnBytes = 0;
  }

  /** Whether {@link #beginTurn} and {@link #processDeliveries} must follow. */
  public boolean hasReady() {
    return isBehind || !ready.isEmpty();
  }

  /** Whether the reads that come next must wait, so that other clients are served in between. */
  boolean isTurnOver() {
    return isBehind || turnBytes >= settings().turnBytes();
  }

  /**
   * Counts work for a session towards the turn.
   *
   * @param bytes of a reply that takes as long
   */
  void charge(ClientSession session, long bytes) {
    turnBytes += bytes;
    if (bytes >= COUNTED_BYTES || hasReady()) {
      ready.charge(session.tenantKey(), bytes);
    }
  }

  /** The events that one turn passes on. */
  long eventsPerTurn() {
    return settings().turnBytes() / Delivery.WORK_BYTES;
  }

  /** Like {@link #drain}, but leaves a backlog to {@link #processDeliveries}. */
  boolean catchUp() {
    return !isBehind && drain();
  }

  /**
   * Passes on what the replica has delivered, and returns whether that was everything. Millions of
   * events take several turns, so that heartbeats are answered in between.
   */
  public boolean drain() {
    isBehind = false;
    long count = 0;
    for (Delivery delivery = poll(); delivery != null; delivery = poll()) {
      ClientSession session = (ClientSession) delivery.client();
      count += delivery instanceof Delivery.Events fired ? fired.watchers().size() : 1;
      if (delivery instanceof Submission submission) {
        countInFlight(session.tenant(), -1, -submission.requestBytes());
        answeredSinceThrottling++;
        session.answered(submission);
      } else if (delivery instanceof Delivery.Event fired) {
        session.notify(fired.event());
      } else if (delivery instanceof Delivery.Events fired) {
        for (Watcher watcher : fired.watchers()) {
          ((ClientSession) watcher).notify(fired.event());
        }
      } else {
        session.link().close();
      }
      if (count > eventsPerTurn() && hasDeliveries()) {
        isBehind = true;
        return false;
      }
    }
    return true;
  }

  /** The session can continue; {@link #processDeliveries} does that. */
  public void ready(ClientSession session) {
    ready.add(session.tenantKey(), session);
  }

  /** Releases all sessions, because one without requests in process would wait for ever. */
  private void releaseThrottled() {
    if (!throttled.isEmpty() && hasCaughtUp()) {
      for (ClientSession next = throttled.poll(); next != null; next = throttled.poll()) {
        next.requests().unthrottle();
        ready(next);
      }
    }
    while (!held.isEmpty() && !isFull()) {
      ClientSession next = held.removeFirst();
      next.requests().unhold();
      next.requests().proceed();
    }
  }

  // --- limits

  /** Counts requests that were passed to the replica or, if negative, answered. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // written by the event loop alone
  void countInFlight(Tenant tenant, int requests, int bytes) {
    inFlight += requests;
    requestBytes += bytes;
    tenantsInFlight -= Integer.signum(tenant.inFlight);
    tenant.inFlight += requests;
    tenant.requestBytes += bytes;
    tenantsInFlight += Integer.signum(tenant.inFlight);
  }

  void throttled(ClientSession session) {
    answeredSinceThrottling = throttled.isEmpty() ? 0 : answeredSinceThrottling;
    throttled.add(session);
  }

  void held(ClientSession session) {
    held.add(session);
  }

  void exceedsQuota(ClientSession session) {
    overQuota.add(session);
  }

  /** Whether {@link #releaseWithinQuota} must be called some milliseconds later. */
  public boolean hasOverQuota() {
    return !overQuota.isEmpty();
  }

  /** Lets the sessions continue whose tenants are within their quotas again. */
  public void releaseWithinQuota() {
    for (int i = overQuota.size(); i > 0; i--) {
      ClientSession next = overQuota.removeFirst();
      if (next.tenant().exceedsQuota(nowNanos())) {
        overQuota.addLast(next);
      } else {
        next.requests().withinQuota();
        ready(next);
      }
    }
  }

  void countNewSession(ClientSession session) {
    session.tenant().newSessions().add(sessionPeriod());
  }

  /**
   * The sessions that a tenant has recently created on this event loop. They may still exist
   * although their connections have ended.
   */
  protected final int recentSessionsOfTenant(ClientSession session) {
    return session.tenant().newSessions().get(sessionPeriod());
  }

  private long sessionPeriod() {
    return Math.floorDiv(nowNanos() / 1_000_000, Math.max(1, settings().maxSessionTimeoutMs()));
  }

  /** Whether the request throttle lets no more requests pass. */
  boolean isFull() {
    return settings().throttle().isFull(inFlight);
  }

  boolean hasTooManyBytes(Tenant tenant) {
    return exceeds(requestBytes, settings().outstandingBytes(), tenant.requestBytes);
  }

  boolean exceedsLimits(Tenant tenant) {
    return exceeds(inFlight, settings().outstandingLimit(), tenant.inFlight)
        || hasTooManyBytes(tenant);
  }

  /** Beyond a limit, tenants with less than the average continue, up to twice the limit. */
  private boolean exceeds(long total, long limit, long ofTenant) {
    return total > limit && (ofTenant * tenantsInFlight >= total || total / 2 > limit);
  }

  /** Small tenants may keep the load above half of the limits, but must not starve the others. */
  private boolean hasCaughtUp() {
    int divisor = answeredSinceThrottling > settings().outstandingLimit() ? 1 : 2;
    return inFlight <= settings().outstandingLimit() / divisor
        && requestBytes <= settings().outstandingBytes() / divisor;
  }

  // --- for the sessions

  Reads reads() {
    return reads;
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
      lastEventIsForAll = AclRules.permits(event.acl(), Acl.READ, List.of());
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

  /** Monotonic time. */
  protected abstract long nowNanos();

  /** Which clients this server accepts. */
  protected abstract Serving serving();

  // --- the replica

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

  /** What a session's tenant uses on all event loops of the server. */
  protected TenantUsage usedByTenantOf(ClientSession session) {
    return session.tenant().usage();
  }

  /**
   * Why a client can't have a session at the moment, or null.
   *
   * @param sessionId 0 for a new session
   */
  protected abstract @Nullable String refusalOfSession(ClientSession session, long sessionId);

  /**
   * Why this session can't set more watches, or null. Inside of {@link #look}.
   *
   * @param renewed whether the client has set them on an earlier connection
   */
  protected abstract @Nullable String refusalOfWatches(ClientSession session, boolean renewed);

  /** The client's identities as {@code whoAmI} shows them. */
  protected abstract List<ClientInfo> whoAmI(List<Id> ids);

  protected abstract void count(SessionFigure figure, long amount);
}
