package conclave.console.access;

import conclave.console.web.Kind;
import conclave.console.web.Limits;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** One client for all visitors with the same credentials. Thread-safe. */
public final class ClientPool implements AutoCloseable {
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A client that stays open until {@code release} is run, once. */
  public record Loan(CompletableFuture<GuardedClient> client, Runnable release) {}

  private static final class Shared {
    final CompletableFuture<GuardedClient> client;
    int loans;
    long returnedNanos;

    Shared(CompletableFuture<GuardedClient> client) {
      this.client = client;
    }

    boolean hasEnded() {
      return client.isDone()
          && (client.isCompletedExceptionally() || client.join().unguarded().isEnded());
    }

    CompletableFuture<Void> close() {
      return client.thenCompose(open -> open.unguarded().closeAsync());
    }
  }

  private final Connector connector;
  private final OwnSessions sessions;

  /** The least recently used comes first. */
  private final Map<Credentials, Shared> clients = new LinkedHashMap<>(16, 0.75f, true);

  ClientPool(Connector connector, OwnSessions sessions) {
    this.sessions = sessions;
    this.connector = connector;
  }

  synchronized Loan borrow(Credentials credentials) {
    Shared known = clients.get(credentials);
    Shared shared = known == null || known.hasEnded() ? open(credentials) : known;
    shared.loans++;
    return new Loan(shared.client, () -> release(shared));
  }

  private Shared open(Credentials credentials) {
    clients.remove(credentials);
    if (clients.size() >= Limits.IDENTITIES && !credentials.equals(Credentials.NONE)) {
      remove(
          clients.values().stream()
              .filter(shared -> shared.loans == 0)
              .findFirst()
              .orElseThrow(() ->
                  Kind.LIMIT.because(
                      "The console serves " + Limits.IDENTITIES + " different users at a time.")));
    }
    Shared shared =
        new Shared(
            credentials.equals(Credentials.NONE)
                ? connector.connectAnonymous()
                : connector.connect(credentials, UnaryOperator.identity()));
    shared.client.thenAccept(open -> {
      sessions.add(open.unguarded().sessionId());
      // After a long outage, the client has a new session.
      open.unguarded().onSession(event -> sessions.add(open.unguarded().sessionId()));
    });
    clients.put(credentials, shared);
    return shared;
  }

  private synchronized void release(Shared shared) {
    shared.loans--;
    shared.returnedNanos = System.nanoTime();
  }

  synchronized void closeIdle(long nowNanos) {
    clients.values().stream()
        .filter(shared -> shared.loans == 0 && nowNanos - shared.returnedNanos > IDLE_NANOS)
        .toList()
        .forEach(this::remove);
  }

  private void remove(Shared shared) {
    clients.values().remove(shared);
    shared.close();
  }

  /** Waits briefly, so that the servers needn't expire the sessions. */
  @Override
  public void close() {
    CompletableFuture<?>[] closing;
    synchronized (this) {
      closing = clients.values().stream().map(Shared::close).toArray(CompletableFuture<?>[]::new);
    }
    CompletableFuture.allOf(closing)
        .exceptionally(failure -> null)
        .completeOnTimeout(null, 200, TimeUnit.MILLISECONDS)
        .join();
  }
}
