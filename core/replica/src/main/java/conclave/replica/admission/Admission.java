package conclave.replica.admission;

import conclave.protocol.tenant.TenantLimit;
import conclave.state.MemoryLimit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The limits that all event loops of a server share: connections, TLS handshakes, sessions, watches
 * and the rates of tenants. Thread-safe.
 */
public final class Admission {
  /** The console may have this fraction of {@code maxMemoryBytes}, also beside a full tree. */
  private static final int CONSOLE_DIVISOR = 6;

  private final ServerLimits limits;
  private final Budget console = new Budget(Long.MAX_VALUE);
  private final List<Tenants> loops = new CopyOnWriteArrayList<>();
  private final ConcurrentMap<String, TenantRates> rates = new ConcurrentHashMap<>();

  private final ConnectionThrottle throttle;

  private final List<ConnectionCount> ports = new CopyOnWriteArrayList<>();

  private final AtomicInteger handshakes = new AtomicInteger();
  private final MemoryBudget memory;
  private final UnreadBytes unread;
  private final WatchLimit watches;
  private final ClientGate gate = new ClientGate();

  public Admission(ServerLimits limits, DoubleSupplier random) {
    this(limits, new MemoryBudget(Long.MAX_VALUE), random);
  }

  public Admission(ServerLimits limits, MemoryBudget memory, DoubleSupplier random) {
    this.memory = memory;
    this.limits = limits;
    this.throttle = new ConnectionThrottle(limits.sessionRate(), random);
    this.unread = new UnreadBytes(limits.maxUnreadBytes(), memory);
    memory.measure(MemoryBudget.Use.UNREAD, unread::bytes);
    memory.measure(MemoryBudget.Use.CONSOLE, console::used);
    console.limit(() ->
        Math.max(
            memory.maxBytes() / CONSOLE_DIVISOR,
            memory.limitBytes(MemoryBudget.Use.CONSOLE) - unread.bytes()));
    this.watches = new WatchLimit(limits.maxClientWatchBytes(), limits.maxWatchBytes());
  }

  /** Creates the table of tenants for another event loop. */
  public Tenants newTenants() {
    Tenants added = new Tenants(rates);
    loops.add(added);
    return added;
  }

  /** What the clients of one tenant use on all event loops. */
  public TenantUsage usage(Tenant tenant) {
    return loops.stream()
        .map(loop -> loop.usage(tenant.name()))
        .reduce(TenantUsage.NONE, TenantUsage::plus);
  }

  /** What the clients of each tenant have used. */
  public Map<String, TenantUsage> tenants() {
    Map<String, TenantUsage> all = new HashMap<>();
    loops.forEach(loop -> loop.addTo(all));
    return all;
  }

  /** A counter for another port. As in ZooKeeper, the limits apply to each port separately. */
  public ConnectionCount newPort() {
    ConnectionCount port = new ConnectionCount(limits.maxClientCnxns(), limits.maxCnxns());
    ports.add(port);
    return port;
  }

  public List<ConnectionCount> ports() {
    return List.copyOf(ports);
  }

  /**
   * Counts a new TLS handshake, even if it is refused. Returns why it is refused, or null.
   * Handshakes are limited because they are the most expensive operation for unauthenticated
   * clients.
   */
  public @Nullable String handshake() {
    int maxHandshakes = limits.maxHandshakes();
    int now = handshakes.incrementAndGet();
    return maxHandshakes >= 0 && now > maxHandshakes
        ? "TLS handshake limit reached (netty.server.outstandingHandshake.limit=%s)"
            .formatted(maxHandshakes)
        : null;
  }

  /** Counts the end of a TLS handshake, successful or not. */
  public void handshakeEnded() {
    handshakes.decrementAndGet();
  }

  /** The number of TLS handshakes in progress. */
  public int handshakes() {
    return handshakes.get();
  }

  /** Refuses clients while an administrator moves them to other members. */
  public ClientGate gate() {
    return gate;
  }

  /** The budget that all kinds of memory share. */
  public MemoryBudget memory() {
    return memory;
  }

  /** The memory for the requests to a console inside the server. */
  public Budget console() {
    return console;
  }

  /** The memory that all connections together occupy. */
  public UnreadBytes unread() {
    return unread;
  }

  /**
   * Counts a new session. Returns why it is refused, or null. On the tenant's event loop.
   *
   * @param sessions the number of all sessions that the server knows
   * @param eventLoops the number of event loops that create sessions
   */
  public @Nullable String admitSession(
      Tenant tenant, long sessions, int eventLoops, long nowNanos) {
    String refusal = refusalBySessions(tenant);
    if (refusal != null) {
      return refusal;
    }
    long period = Math.floorDiv(nowNanos / 1_000_000, Math.max(1, limits.maxSessionTimeoutMs()));
    long freeBytes = memory.limitBytes(MemoryBudget.Use.SESSIONS) - sessionBytes(sessions);
    long fitting =
        sessions
            + Math.floorDiv(freeBytes, MemoryBudget.SESSION_BYTES + MemoryBudget.CONNECTION_BYTES);
    long most = Math.min(limits.maxSessions(), fitting);
    if (sessions >= most) {
      // Recent sessions may still exist although their connections have ended.
      long recent = (long) tenant.newSessions().get(period) * eventLoops;
      long ofTenant = Math.max(recent, usage(tenant).sessions());
      if (MemoryLimit.refuses(most, sessions + 1, ofTenant + 1)) {
        return "too many sessions, and %s has many of them (%s)"
            .formatted(
                tenant.describe(),
                most == limits.maxSessions() ? "maxSessions=" + most : memory.setting());
      }
    }
    if (!throttle.admits(false, nowNanos / 1_000_000)) {
      return rateRefusal();
    }
    refusal = countSession(tenant, nowNanos);
    if (refusal == null) {
      tenant.newSessions().add(period);
    }
    return refusal;
  }

  /**
   * Counts a new session whose tenant is known only after its handshake. Returns why it is refused,
   * or null.
   */
  public @Nullable String admitToTenant(Tenant tenant, long nowNanos) {
    String refusal = refusalBySessions(tenant);
    return refusal == null ? countSession(tenant, nowNanos) : refusal;
  }

  private @Nullable String refusalBySessions(Tenant tenant) {
    long most = tenant.quota().sessions();
    return most >= 0 && usage(tenant).sessions() >= most
        ? tenant.refuse(TenantLimit.SESSIONS, "sessions", most)
        : null;
  }

  private static @Nullable String countSession(Tenant tenant, long nowNanos) {
    return tenant.beginSession(nowNanos)
        ? null
        : tenant.refuse(
            TenantLimit.SESSIONS_PER_SECOND, "new sessions", tenant.quota().sessionsPerSecond());
  }

  /** The memory of so many sessions, and of the present connections. */
  public long sessionBytes(long sessions) {
    return sessions * MemoryBudget.SESSION_BYTES
        + (long) connections() * MemoryBudget.CONNECTION_BYTES;
  }

  /** Counts a reconnection to an existing session. Returns why it is refused, or null. */
  public @Nullable String admitRenewal(long sessionId, long nowNanos) {
    if (watches.refusesSession(sessionId, nowNanos / 1_000_000)) {
      return String.format(
          Locale.ROOT,
          "session 0x%x, because its watches don't fit (maxWatchBytes, maxClientWatchBytes)",
          sessionId);
    }
    return throttle.admits(true, nowNanos / 1_000_000) ? null : rateRefusal();
  }

  private String rateRefusal() {
    return "session rate limit reached (connection_throttle_tokens=%s)"
        .formatted(limits.sessionRate().maxTokens());
  }

  /** Returns why the tenant's quota permits no further watch, or null. */
  @Nullable String refusalByWatches(Tenant tenant) {
    long most = tenant.quota().watches();
    return most >= 0 && usage(tenant).watches() >= most
        ? tenant.refuse(TenantLimit.WATCHES, "watches", most)
        : null;
  }

  /** Returns why a client may not set a new watch, or null. */
  public @Nullable String refusalOfWatch(Tenant tenant, WatchLimit.Usage used) {
    String refusal = refusalByWatches(tenant);
    return refusal != null
        ? refusal
        : orOverBudget(watches.refusalOfNew(used), used.totalBytes(), used.tenantBytes());
  }

  private @Nullable String orOverBudget(@Nullable String refusal, long watchBytes, long ownBytes) {
    return refusal == null
            && MemoryLimit.refuses(
                memory.limitBytes(MemoryBudget.Use.WATCHES), watchBytes, ownBytes)
        ? watchRefusal()
        : refusal;
  }

  /** Why a client with many watches is refused or disconnected when the budget is used up. */
  public String watchRefusal() {
    return "too many watches for the free memory (" + memory.setting() + ")";
  }

  /**
   * Returns why a reconnected client may not renew its watches, or null. After a refusal, its
   * session is refused, too.
   */
  public @Nullable String admitRenewedWatches(
      long sessionId, int timeoutMs, WatchLimit.Usage used, long nowNanos) {
    String refusal = watches.refusalOfRenewal(used);
    // A refusal ends the session, so renewals may overdraw the budget as existing watches do.
    if (refusal == null
        && memory.isOverdrawn(MemoryBudget.Use.WATCHES)
        && !MemoryLimit.isSmall(limits.maxWatchBytes(), used.connectionBytes())) {
      refusal = watchRefusal();
    }
    if (refusal != null) {
      watches.refuseSession(sessionId, timeoutMs, nowNanos / 1_000_000);
    }
    return refusal;
  }

  /** The probability that a connection is dropped regardless of the available tokens. */
  public double dropProbability() {
    return throttle.dropProbability();
  }

  /** The number of connections at all ports. */
  public int connections() {
    int sum = 0;
    for (ConnectionCount port : ports) {
      sum += port.connections();
    }
    return sum;
  }
}
