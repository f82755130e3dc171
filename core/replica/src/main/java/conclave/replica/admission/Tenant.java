package conclave.replica.admission;

import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import conclave.state.ClientQuota;
import conclave.state.WatchCount;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one tenant on one event loop. The event loop writes without memory fences; any
 * thread may read.
 */
public final class Tenant {
  private static final int OPERATIONS = 0;
  private static final int RECEIVED_BYTES = 1;
  private static final int SENT_BYTES = 2;
  private static final int WAITED_NANOS = 3;
  private static final int CONNECTIONS = 4;
  private static final int SESSIONS = 5;
  private static final int QUOTA_NANOS = 6;
  private static final int EPHEMERALS = 7;
  private static final int KEY_WATCHERS = 8;
  private static final int REFUSALS = 9;

  private final String name;
  private final AtomicLongArray figures = new AtomicLongArray(10);
  private final WatchCount watches = new WatchCount();
  private final RecentCount newSessions = new RecentCount();
  private ClientQuota quota = ClientQuota.NONE;

  // Requests that the replica hasn't answered, and their bytes. Event loop only.
  int inFlight;
  long requestBytes;

  /** Calls of etcd's clients that wait for the quota. Event loop only. */
  int callsOverQuota;

  /** Follows an increase at once, and a decrease slowly. Event loop only. */
  private int eventsPerWrite;

  /** Null if no rate is limited. */
  private @Nullable TenantRates rates;

  Tenant(String name) {
    this.name = name;
  }

  public String name() {
    return name;
  }

  private void add(int figure, long amount) {
    figures.setOpaque(figure, figures.getPlain(figure) + amount);
  }

  public void received(int bytes) {
    add(RECEIVED_BYTES, bytes);
  }

  public void sent(int bytes, long nowNanos) {
    add(SENT_BYTES, bytes);
    use(bytes, nowNanos);
  }

  private void use(int bytes, long nowNanos) {
    if (rates != null && quota.bytesPerSecond() > 0) {
      rates.bytes.use(bytes, quota.bytesPerSecond(), nowNanos);
    }
  }

  /** A request is being processed. */
  public void started(int bytes, long nowNanos) {
    use(bytes, nowNanos);
    if (rates != null && quota.operationsPerSecond() > 0) {
      rates.operations.use(1, quota.operationsPerSecond(), nowNanos);
    }
  }

  public ClientQuota quota() {
    return quota;
  }

  void limit(ClientQuota to, @Nullable TenantRates with) {
    quota = to;
    rates = with;
  }

  /** Whether the next request must wait, because the tenant has used more than its quota. */
  public boolean exceedsQuota(long nowNanos) {
    return rates != null && rates.areExceeded(nowNanos);
  }

  /** Counts a new session, unless the quota refuses it. Returns whether it was counted. */
  boolean beginSession(long nowNanos) {
    if (rates == null || quota.sessionsPerSecond() < 0) {
      return true;
    }
    if (rates.sessions.isExceeded(nowNanos)) {
      return false;
    }
    rates.sessions.use(1, quota.sessionsPerSecond(), nowNanos);
    return true;
  }

  /** Counts a refusal by a limit of the quota, and returns its text for the log. */
  public String refuse(TenantLimit limit, String what, long most) {
    add(REFUSALS, 1);
    return "too many %s of %s (%s: %s=%s)"
        .formatted(
            what,
            describe(),
            TenantSpec.isName(name) ? "its limit" : "client quota",
            limit.key(),
            most);
  }

  /** Returns its name in a message. */
  String describe() {
    return (TenantSpec.isName(name) ? "tenant " : "client ") + TenantSpec.withoutHash(name);
  }

  /** By periods of {@code maxSessionTimeout}. Event loop only. */
  RecentCount newSessions() {
    return newSessions;
  }

  /** A write was answered that has caused this number of watch events. */
  public void fired(int events) {
    eventsPerWrite = Math.max(events, eventsPerWrite - (eventsPerWrite + 7) / 8);
  }

  /** The watch events that the requests in flight will probably cause. */
  public long expectedEvents() {
    return (long) inFlight * eventsPerWrite;
  }

  void addKeyWatchers(int change) {
    add(KEY_WATCHERS, change);
  }

  public void addEphemerals(int change) {
    add(EPHEMERALS, change);
  }

  /** A read, a write or a handshake was answered. */
  public void answered() {
    add(OPERATIONS, 1);
  }

  /** Counts each descendant in a recursive removal as an operation. */
  public void removes(int descendants) {
    add(OPERATIONS, descendants);
  }

  public void waited(long nanos) {
    add(WAITED_NANOS, nanos);
  }

  public void waitedForQuota(long nanos) {
    add(QUOTA_NANOS, nanos);
  }

  void connected(int change) {
    add(CONNECTIONS, change);
  }

  public void sessionConnected(int change) {
    add(SESSIONS, change);
  }

  boolean isIdle() {
    return figures.getPlain(CONNECTIONS) == 0;
  }

  public WatchCount watches() {
    return watches;
  }

  /** Any thread. */
  TenantUsage usage() {
    return new TenantUsage(
        figures.getOpaque(OPERATIONS),
        figures.getOpaque(RECEIVED_BYTES),
        figures.getOpaque(SENT_BYTES),
        figures.getOpaque(WAITED_NANOS) / 1_000_000,
        figures.getOpaque(QUOTA_NANOS) / 1_000_000,
        figures.getOpaque(REFUSALS),
        (int) figures.getOpaque(CONNECTIONS),
        (int) figures.getOpaque(SESSIONS),
        watches.count() + (int) figures.getOpaque(KEY_WATCHERS),
        (int) figures.getOpaque(EPHEMERALS));
  }
}
