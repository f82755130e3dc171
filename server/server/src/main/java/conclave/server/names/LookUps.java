package conclave.server.names;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import conclave.protocol.LookUpFailure;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs one kind of look-up, one at a time for each host, and keeps the last answers. Thread-safe.
 */
final class LookUps<T> {
  /**
   * How long after its start a look-up is preferred to the last answer. Healthy name servers are
   * faster, so their answer prevents a connection to an address that a host has left.
   */
  private static final long PREFERRED_MS = 100;

  private static final long SLOW_MS = 1_000;

  /** Beyond it, the answer that was unused for the longest time is dropped. */
  private static final int MOST_ANSWERS = 4096;

  interface Query<T> {
    T ask(String host) throws UnknownHostException;
  }

  /** Is notified of a host's first slow or failed look-up after a healthy one. */
  interface Trouble<T> {
    void report(String host, String problem, @Nullable T last);
  }

  /**
   * @param overdue completes without an answer after {@link #PREFERRED_MS}
   */
  private record Running<T>(
      CompletableFuture<Optional<T>> answer, CompletableFuture<Optional<T>> overdue) {}

  private static final class Host<T> {
    @Nullable T last;
    boolean isDeleted;
    boolean isTroubled;
  }

  private final Query<T> query;
  private final Executor threads;
  private final Trouble<T> trouble;
  private final Map<String, Running<T>> running = new HashMap<>();
  private final Map<String, Host<T>> hosts = new LinkedHashMap<>(16, 0.75f, true);

  LookUps(Query<T> query, Executor threads, Trouble<T> trouble) {
    this.query = query;
    this.threads = threads;
    this.trouble = trouble;
  }

  /** Starts a look-up, or joins the running one. */
  synchronized LookUp<T> start(String name) {
    Running<T> joined = running.get(name);
    Running<T> lookUp = joined == null ? begin(name) : joined;
    CompletableFuture<Optional<T>> usable =
        host(name).last == null
            ? lookUp.answer()
            : lookUp.overdue().thenApply(answer -> answer.or(() -> last(name)));
    return new LookUp<>(lookUp.answer(), usable, last(name));
  }

  private Running<T> begin(String name) {
    CompletableFuture<Optional<T>> answer = new CompletableFuture<>();
    try {
      threads.execute(() -> answer.complete(ask(name)));
    } catch (RejectedExecutionException closed) {
      return new Running<>(completedFuture(Optional.empty()), completedFuture(Optional.empty()));
    }
    Running<T> lookUp =
        new Running<>(
            answer, answer.copy().completeOnTimeout(Optional.empty(), PREFERRED_MS, MILLISECONDS));
    running.put(name, lookUp);
    answer
        .copy()
        .orTimeout(SLOW_MS, MILLISECONDS)
        .whenComplete((found, late) -> {
          if (late != null) {
            troubled(name, "has no answer after " + SLOW_MS + " ms");
          } else if (found.isPresent()) {
            recovered(name);
          }
        });
    return lookUp;
  }

  private Optional<T> ask(String name) {
    try {
      T found = query.ask(name);
      answered(name, found);
      return Optional.of(found);
    } catch (UnknownHostException | RuntimeException e) {
      failed(name, e.getMessage());
      return Optional.empty();
    }
  }

  private synchronized void answered(String name, T found) {
    running.remove(name);
    Host<T> host = host(name);
    host.last = found;
    host.isDeleted = false;
  }

  private synchronized void failed(String name, @Nullable String message) {
    running.remove(name);
    Host<T> host = host(name);
    // A failure from the JVM's cache has no reason, so it doesn't reset this.
    host.isDeleted |= LookUpFailure.isNoSuchName(message);
    if (host.last != null && !host.isDeleted) {
      troubled(name, "has failed (" + message + ")");
    }
  }

  private synchronized void troubled(String name, String problem) {
    Host<T> host = host(name);
    if (!host.isTroubled) {
      host.isTroubled = true;
      trouble.report(name, problem, host.last);
    }
  }

  private synchronized void recovered(String name) {
    host(name).isTroubled = false;
  }

  private synchronized Optional<T> last(String name) {
    return Optional.ofNullable(host(name).last);
  }

  /** Whether a name server has denied that the name exists, since its last answer. */
  synchronized boolean isDeleted(String name) {
    return host(name).isDeleted;
  }

  synchronized void forgetIfDeleted(String name) {
    if (isDeleted(name)) {
      hosts.remove(name);
    }
  }

  private Host<T> host(String name) {
    Host<T> host = hosts.computeIfAbsent(name, key -> new Host<>());
    if (hosts.size() > MOST_ANSWERS) {
      hosts.remove(hosts.keySet().iterator().next());
    }
    return host;
  }
}
