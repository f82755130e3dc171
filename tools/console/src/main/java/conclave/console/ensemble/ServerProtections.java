package conclave.console.ensemble;

import conclave.protocol.status.MemberState.Protected;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Learns the servers' settings {@code protect.*}, and assumes all if it can't. Thread-safe. */
public final class ServerProtections {
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Members members;
  private @Nullable CompletableFuture<Set<Protected>> latest;
  private long askedNanos;

  public ServerProtections(Members members) {
    this.members = members;
  }

  public synchronized CompletableFuture<Set<Protected>> get() {
    long nowNanos = System.nanoTime();
    if (latest == null || latest.isDone() && nowNanos - askedNanos > REUSE_NANOS) {
      askedNanos = nowNanos;
      latest =
          members.first(this::ask).thenApply(known -> known.orElse(Set.of(Protected.values())));
    }
    return latest;
  }

  private Optional<Set<Protected>> ask(Member member) {
    return Optional.ofNullable(members.query().ask(member.address()).state().protections());
  }
}
