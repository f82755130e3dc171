package conclave.console.access;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.text.Quota;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Router;
import conclave.http.SocketShare;
import conclave.protocol.Paths;
import conclave.protocol.status.MemberState.Protected;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Finds the credentials, the session and the client for a request. Thread-safe. */
public final class Visitors implements AutoCloseable {
  private static final String SESSION_HEADER = "Conclave-Session";
  private static final String BASIC = "Basic ";

  /** The console enforces a shorter time to live itself; its own session should outlast a pause. */
  private static final int LEAST_TIMEOUT_MS = 10_000;

  private final Connector connector;
  private final ClientPool pool;
  private final OwnSessions ownSessions = new OwnSessions();
  private final Logins logins = new Logins();
  private final Map<String, HttpSession> sessions = new ConcurrentHashMap<>();
  private final Semaphore freeSessions = new Semaphore(Limits.SESSIONS);

  /**
   * @param servers returns the connection string for the next session
   * @param protections returns the servers' settings
   */
  public Visitors(
      Backend backend,
      Supplier<String> servers,
      Supplier<CompletableFuture<Set<Protected>>> protections,
      ConnectionBudget.Servers connections,
      SocketShare sockets) {
    connector =
        new Connector(backend, servers, protections, new ConnectionBudget(connections, sockets));
    pool = new ClientPool(connector, ownSessions);
  }

  public OwnSessions ownSessions() {
    return ownSessions;
  }

  public Logins logins() {
    return logins;
  }

  public Credentials credentials(Call call) {
    if (hasSession(call)) {
      return session(call).credentials();
    }
    String token = call.header(Logins.HEADER);
    String authorization = requireNonNullElse(call.header("Authorization"), "");
    if (token == null && !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return Credentials.NONE;
    }
    Credentials credentials =
        token == null
            ? Credentials.ofBasic(authorization.substring(BASIC.length()).strip())
            : logins.find(token);
    call.audit().setUser(String.join(",", credentials.names()));
    return credentials;
  }

  /** Returns a test of whether the request's login, if it has one, is still valid. */
  public BooleanSupplier loginValidity(Call call) {
    String token = hasSession(call) ? null : call.header(Logins.HEADER);
    return () -> token == null || logins.isValid(token);
  }

  public ClientPool.Loan borrow(Credentials credentials) {
    return pool.borrow(credentials.forZnodes());
  }

  /** Returns a client that may be used until the request is answered. */
  public CompletableFuture<GuardedClient> borrow(Call call, Credentials credentials) {
    ClientPool.Loan loan = borrow(credentials);
    call.onAnswered(loan.release());
    return loan.client();
  }

  /** Returns the client for a request, which may be used until the request is answered. */
  public CompletableFuture<GuardedClient> connect(Call call) {
    if (hasSession(call)) {
      return completedFuture(session(call).client());
    }
    return isForLimits(call) ? connectOnce(call) : borrow(call, credentials(call));
  }

  private static boolean isForLimits(Call call) {
    return call.exchange().request().path().startsWith(Router.PREFIX + "/tenants/")
        || call.uncheckedPath().startsWith(Paths.QUOTA + "/")
            && Quota.isLimits(Paths.name(call.uncheckedPath()));
  }

  /** In a shared session, the request would wait behind those that the limit delays. */
  private CompletableFuture<GuardedClient> connectOnce(Call call) {
    return connector
        .connect(credentials(call).forZnodes(), UnaryOperator.identity())
        .thenApply(client -> {
          ownSessions.add(client.unguarded().sessionId());
          call.onAnswered(client.unguarded()::closeAsync);
          return client;
        });
  }

  /** Like {@link #connect}, but blocks. */
  public GuardedClient client(Call call) {
    GuardedClient client = connect(call).join();
    call.audit().setSession(client.unguarded().sessionId());
    return client;
  }

  public static boolean hasSession(Call call) {
    return call.header(SESSION_HEADER) != null;
  }

  public static Problem sessionNeeded() {
    return Kind.BAD_REQUEST.because(
        "This needs a session: POST /api/v1/session, and send its token as "
            + SESSION_HEADER
            + ".");
  }

  /** Returns the request's session, and renews it. */
  public HttpSession session(Call call) {
    String token = call.header(SESSION_HEADER);
    if (token == null) {
      throw sessionNeeded();
    }
    HttpSession session = sessions.get(token);
    if (session == null || !session.enter()) {
      throw Kind.SESSION_ENDED.because(
          "It has expired, was closed, or belongs to another console. Its locks are lost.");
    }
    call.onAnswered(session::leave);
    call.audit().setUser(String.join(",", session.credentials().names()));
    call.audit().setSession(session.id());
    return session;
  }

  public CompletableFuture<HttpSession> openSession(Credentials credentials, int ttlMs) {
    if (!freeSessions.tryAcquire()) {
      throw Kind.LIMIT.because("The console keeps at most " + Limits.SESSIONS + " sessions.");
    }
    return connector
        .connect(
            credentials.forZnodes(),
            options ->
                options
                    .withRenewSession(false)
                    .withSessionTimeoutMs(Math.max(ttlMs, LEAST_TIMEOUT_MS)))
        .handle((client, failure) -> {
          if (failure != null) {
            freeSessions.release();
            throw Problem.of(failure);
          }
          HttpSession session = new HttpSession(client, credentials, ttlMs);
          sessions.put(session.token(), session);
          client.unguarded().onEnd(ended -> forget(session));
          return session;
        });
  }

  private void forget(HttpSession session) {
    if (sessions.remove(session.token()) != null) {
      freeSessions.release();
    }
  }

  /** Ends the sessions, logins and idle clients whose time has passed. */
  public void expire(long nowNanos) {
    sessions.values().forEach(session -> session.expireIfDue(nowNanos));
    logins.expire(nowNanos);
    pool.closeIdle(nowNanos);
  }

  /** Leaves each session open for its time to live, because its program relies on its locks. */
  @Override
  public void close() {
    for (HttpSession session : sessions.values()) {
      CompletableFuture.delayedExecutor(session.ttlMs(), TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> session.client().unguarded().closeAsync());
    }
    pool.close();
  }
}
