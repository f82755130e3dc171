package conclave.console.ensemble;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.member.Failure;
import conclave.admin.member.StateQuery;
import conclave.console.access.ConnectionBudget;
import conclave.console.web.CallMemory;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Learns how many connections the servers accept from the console. Thread-safe. */
public final class ServerConnections implements ConnectionBudget.Servers {
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int REFUSAL_MS = 500;

  private final Members members;
  private @Nullable CompletableFuture<Optional<Integer>> latest;
  private long askedNanos;

  public ServerConnections(Members members) {
    this.members = members;
  }

  /** Only the first call waits. The last known limit stays while no member answers. */
  @Override
  public synchronized CompletableFuture<Optional<Integer>> limit() {
    CompletableFuture<Optional<Integer>> known = latest;
    long nowNanos = System.nanoTime();
    if (known == null) {
      known = ask();
      latest = known;
      askedNanos = nowNanos;
    } else if (nowNanos - askedNanos > REUSE_NANOS) {
      askedNanos = nowNanos;
      ask().thenAccept(fresh -> fresh.ifPresent(this::remember));
    }
    return known;
  }

  private synchronized void remember(int limit) {
    latest = completedFuture(Optional.of(limit));
  }

  private CompletableFuture<Optional<Integer>> ask() {
    return members
        .first(member ->
            members.clientsOf(member, members.target(), CallMemory.unlimited()).connectionLimit())
        .exceptionally(failure -> Optional.empty());
  }

  @Override
  public CompletableFuture<Set<String>> refusing() {
    return members.matching(this::refuses).exceptionally(failure -> Set.of());
  }

  /** A server at its limit accepts a connection, and closes or resets it without an answer. */
  private boolean refuses(Member member) {
    Failure failure =
        new StateQuery(members.target(), REFUSAL_MS).askLoad(member.address()).failure();
    return failure != null
        && failure.withholdsState()
        && failure.code() != Failure.Code.NOT_WHITELISTED;
  }
}
