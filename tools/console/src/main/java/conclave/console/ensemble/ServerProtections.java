package conclave.console.ensemble;

import conclave.admin.connection.FourLetterWord;
import conclave.admin.connection.Protections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Learns the servers' settings {@code protect.*}, and assumes all if it can't. Thread-safe. */
public final class ServerProtections {
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Members members;
  private @Nullable CompletableFuture<Protections> latest;
  private long askedNanos;

  public ServerProtections(Members members) {
    this.members = members;
  }

  public synchronized CompletableFuture<Protections> get() {
    long nowNanos = System.nanoTime();
    if (latest == null || latest.isDone() && nowNanos - askedNanos > REUSE_NANOS) {
      askedNanos = nowNanos;
      latest = members.first(this::ask).thenApply(known -> known.orElse(Protections.ALL));
    }
    return latest;
  }

  private Optional<Protections> ask(Member member) {
    String version =
        FourLetterWord.lines(members.word(member, "srvr").orElse("")).get("Zookeeper version");
    // ZooKeeper logs a warning about a word that it doesn't know.
    if (version == null || !version.contains("conclave")) {
      return Optional.ofNullable(version).map(other -> Protections.NONE);
    }
    Map<String, String> lines = FourLetterWord.lines(members.word(member, "ensm").orElse(""));
    return lines.isEmpty() && !version.matches(".*conclave-0\\.[12]\\..*")
        ? Optional.empty()
        : Optional.of(Protections.of(lines));
  }
}
