package conclave.console.coordination;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.RefusedException;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.recipes.Held;
import conclave.recipes.LeaderLatch;
import conclave.recipes.Lock;
import conclave.recipes.ReadWriteLock;
import conclave.recipes.ServiceDiscovery;
import conclave.recipes.ServiceInstance;
import conclave.recipes.ServiceRegistration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The locks, candidacies and services of one session, by path. A repeated request finds what the
 * first one began. Belongs to the thread of the session's client.
 */
final class Claims {
  private static final int CLAIM_BYTES = 4 << 10;

  enum LockMode {
    EXCLUSIVE,
    READ,
    WRITE
  }

  private record LockClaim(LockMode mode, CompletableFuture<Optional<Held>> attempt) {
    /** Returns the lock if it was granted, even if it was lost later. */
    Optional<Held> granted() {
      return attempt.isDone() && !attempt.isCompletedExceptionally()
          ? attempt.join()
          : Optional.empty();
    }

    boolean hasFailed() {
      return attempt.isDone() && granted().isEmpty();
    }

    boolean isLost() {
      return granted().filter(held -> held.lost().isDone()).isPresent();
    }
  }

  /** The paths of what a session was granted and has lost, and has not requested or left since. */
  record Losses(List<String> locks, List<String> elections) {
    static final Losses NONE = new Losses(List.of(), List.of());
  }

  private final ConclaveClient client;
  private final Map<String, LockClaim> locks = new HashMap<>();
  private final Map<String, LeaderLatch> candidacies = new HashMap<>();
  private final Map<String, CompletableFuture<ServiceRegistration>> services = new HashMap<>();

  /** The terms that answers have reported. A latch may have begun a later term. */
  private final Map<String, Held> terms = new HashMap<>();

  /** The memory of each path's claims. */
  private final Map<String, Long> reservedBytes = new HashMap<>();

  private final CallMemory memory;

  Claims(ConclaveClient client, CallMemory memory) {
    this.client = client;
    this.memory = memory;
  }

  /** Asks the server whether the session still has its locks and terms at the selected paths. */
  CompletableFuture<Void> verify(Predicate<String> paths) {
    List<Held> held = new ArrayList<>();
    locks.forEach(
        (path, claim) -> claim.granted().filter(lock -> paths.test(path)).ifPresent(held::add));
    terms.keySet().stream().filter(paths).map(terms::get).forEach(held::add);
    return CompletableFuture.allOf(
        held.stream().map(Held::verify).toArray(CompletableFuture<?>[]::new));
  }

  Losses losses() {
    return new Losses(
        pathsWhere(locks, LockClaim::isLost), pathsWhere(terms, term -> term.lost().isDone()));
  }

  private static <T> List<String> pathsWhere(Map<String, T> claims, Predicate<T> condition) {
    return claims.entrySet().stream()
        .filter(claim -> condition.test(claim.getValue()))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /** Cancelling the result leaves the queue. */
  CompletableFuture<Optional<Held>> lock(String path, LockMode mode, byte[] owner, Duration wait) {
    removeIf(locks, LockClaim::hasFailed);
    locks.computeIfPresent(path, (same, claim) -> claim.isLost() ? null : claim);
    LockClaim known = locks.get(path);
    if (known != null && !known.attempt().isDone()) {
      // Two requests can't share one place in the queue: each has its own limit and connection.
      throw Kind.LOCKED.because("Another request of this session is waiting for " + path + ".");
    }
    LockClaim claim =
        claim(
            locks,
            path,
            owner.length,
            () -> new LockClaim(mode, recipe(path, mode, owner).tryAcquire(wait)));
    if (claim.mode() != mode) {
      throw Kind.CONFLICT.because("This session has the lock in another mode. Release it first.");
    }
    return claim.attempt();
  }

  private Lock recipe(String path, LockMode mode, byte[] owner) {
    return switch (mode) {
      case EXCLUSIVE -> new Lock(client, path, owner);
      case READ -> new ReadWriteLock(client, path, owner).read();
      case WRITE -> new ReadWriteLock(client, path, owner).write();
    };
  }

  CompletableFuture<Void> unlock(String path) {
    LockClaim claim = remove(locks, path);
    return claim == null || claim.attempt().cancel(false) || claim.hasFailed() || claim.isLost()
        ? completedFuture(null)
        : claim.attempt().join().orElseThrow().release();
  }

  /** Completes when the session leads. A refusal ends the candidacy; a latch would try again. */
  CompletableFuture<Held> campaign(String path, String name) {
    LeaderLatch latch =
        claim(candidacies, path, 2L * name.length(), () -> new LeaderLatch(client, path, name));
    terms.remove(path);
    CompletableFuture<Held> elected = latch.elected();
    elected.whenComplete((term, failure) -> {
      if (term != null) {
        terms.put(path, term);
      } else if (failure != null
          && ConclaveException.causeOf(failure) instanceof RefusedException
          && candidacies.remove(path, latch)) {
        release(path);
        latch.resign();
      }
    });
    latch.start();
    return elected;
  }

  CompletableFuture<Void> resign(String path) {
    terms.remove(path);
    LeaderLatch latch = remove(candidacies, path);
    return latch == null ? completedFuture(null) : latch.resign();
  }

  /** An instance that is already registered keeps its ACL. */
  CompletableFuture<Void> register(
      String path, ServiceInstance instance, long dataBytes, List<Acl> acl) {
    removeIf(services, CompletableFuture::isCompletedExceptionally);
    CompletableFuture<ServiceRegistration> known = services.get(path);
    if (known != null) {
      reserve(path, dataBytes);
      return known.thenCompose(registration -> registration.update(instance));
    }
    ServiceDiscovery discovery = new ServiceDiscovery(client, Paths.parent(Paths.parent(path)));
    return claim(services, path, dataBytes, () -> discovery.register(instance, acl))
        .thenAccept(registration -> {});
  }

  CompletableFuture<Void> withdraw(String path) {
    CompletableFuture<ServiceRegistration> known = remove(services, path);
    return known == null || known.cancel(false) || known.isCompletedExceptionally()
        ? completedFuture(null)
        : known.join().withdraw();
  }

  private <T> T claim(Map<String, T> claims, String path, long dataBytes, Supplier<T> begin) {
    if (!claims.containsKey(path)
        && locks.size() + candidacies.size() + services.size() >= Limits.CLAIMS_PER_SESSION) {
      throw Kind.LIMIT.because(
          "A session may have " + Limits.CLAIMS_PER_SESSION + " locks, candidacies and services.");
    }
    reserve(path, dataBytes);
    return claims.computeIfAbsent(path, absent -> begin.get());
  }

  /** A recipe and its client keep several copies of the path and of the data. */
  private void reserve(String path, long dataBytes) {
    long bytes = CLAIM_BYTES + 10L * path.length() + 3 * dataBytes;
    memory.reserve(Math.max(0, bytes - reservedBytes.getOrDefault(path, 0L)));
    reservedBytes.merge(path, bytes, Math::max);
  }

  private void release(String path) {
    if (!locks.containsKey(path) && !candidacies.containsKey(path) && !services.containsKey(path)) {
      memory.release(Objects.requireNonNullElse(reservedBytes.remove(path), 0L));
    }
  }

  /** Removes the claims that have failed. */
  private <T> void removeIf(Map<String, T> claims, Predicate<T> hasFailed) {
    for (String path : pathsWhere(claims, hasFailed)) {
      remove(claims, path);
    }
  }

  private <T> @Nullable T remove(Map<String, T> claims, String path) {
    T removed = claims.remove(path);
    release(path);
    return removed;
  }
}
