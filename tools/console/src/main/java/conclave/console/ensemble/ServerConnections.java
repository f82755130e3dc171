package conclave.console.ensemble;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.console.access.ConnectionBudget;
import conclave.console.web.CallMemory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Learns how many connections the servers accept from the console. Thread-safe. */
public final class ServerConnections implements ConnectionBudget.Servers {
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int REFUSAL_MS = 500;
  private static final Pattern SETTING = Pattern.compile("maxClientCnxns=(-?\\d{1,9})\\b");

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
    return members.first(this::limitOf).exceptionally(failure -> Optional.empty());
  }

  private Optional<Integer> limitOf(Member member) {
    return members
        .command(member, "configuration", CallMemory.unlimited())
        .filter(answer -> answer.has("max_client_cnxns"))
        .map(answer -> (int) answer.number("max_client_cnxns"))
        .or(
            () ->
                members
                    .word(member, "conf")
                    .flatMap(text -> SETTING.matcher(text).results().findFirst())
                    .map(setting -> Integer.valueOf(setting.group(1))))
        .map(limit -> Math.max(0, limit));
  }

  @Override
  public CompletableFuture<Set<String>> refusing() {
    return members.matching(this::refuses).exceptionally(failure -> Set.of());
  }

  /** A server at its limit accepts a connection, and closes or resets it without an answer. */
  private boolean refuses(Member member) {
    try {
      return members.target().ask(member.address(), "srvr", REFUSAL_MS).isEmpty();
    } catch (ConnectException
        | NoRouteToHostException
        | SocketTimeoutException
        | UnknownHostException down) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }
}
