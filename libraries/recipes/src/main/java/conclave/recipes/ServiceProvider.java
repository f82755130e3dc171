package conclave.recipes;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.UserCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The providers of one service, for a consumer. Without a connection the list is the last known
 * one. Thread-safe; listeners run on the client's thread.
 */
public final class ServiceProvider implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceProvider.class);

  /** The time for which a failed provider receives no work; as in Curator. */
  static final Duration DOWN_FOR = Duration.ofSeconds(30);

  private final String path;
  private final Strategy strategy;
  private final LongSupplier clock;
  private final Cache cache;
  private final Map<String, Long> downSinceNanos = new ConcurrentHashMap<>();
  private final List<Consumer<List<ServiceInstance>>> listeners = new CopyOnWriteArrayList<>();
  private final Executor clientThread;

  /** The enabled providers by path. */
  private final SortedMap<String, ServiceInstance> enabled = new TreeMap<>();

  /** The values of {@link #enabled}; null after a change, until a caller needs them. */
  private @Nullable List<ServiceInstance> instances;

  /** Confined to the client's thread. */
  private boolean isLoaded;

  ServiceProvider(ConclaveClient client, String path, Strategy strategy, LongSupplier clock) {
    this.path = path;
    this.strategy = strategy;
    this.clock = clock;
    this.cache = client.cache(path, Cache.Depth.CHILDREN);
    this.clientThread = client.executor();
    cache.onChange(this::changed);
  }

  /** Completes when the providers are known. */
  public CompletableFuture<ServiceProvider> start() {
    // A copy, because a stage that its caller cancels would not run.
    return cache.start().thenApplyAsync(loaded -> loaded(), clientThread).copy();
  }

  private ServiceProvider loaded() {
    if (!isLoaded && !instances().isEmpty()) {
      notifyListeners();
    }
    isLoaded = true;
    return this;
  }

  /** All registered and enabled providers, by id. */
  public List<ServiceInstance> instances() {
    synchronized (enabled) {
      if (instances == null) {
        instances = List.copyOf(enabled.values());
      }
      return instances;
    }
  }

  /** The provider for the next call; empty when there is none. */
  public Optional<ServiceInstance> next() {
    List<ServiceInstance> all = instances();
    List<ServiceInstance> well =
        downSinceNanos.isEmpty()
            ? all
            : all.stream().filter(instance -> !isDown(instance.id())).toList();
    // If all have failed, it is better to try one than to give up.
    return strategy.choose(well.isEmpty() ? all : well);
  }

  /** Reports that a call to this provider has failed. It receives no work for half a minute. */
  public void failed(ServiceInstance instance) {
    downSinceNanos.put(instance.id(), clock.getAsLong());
    if (instances().stream().noneMatch(known -> known.id().equals(instance.id()))) {
      // It has left, so no later change of the list removes the entry.
      downSinceNanos.remove(instance.id());
    }
  }

  /** Reports the providers when they are known, and after every change. */
  public Registration onChange(Consumer<List<ServiceInstance>> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public void close() {
    cache.close();
  }

  private boolean isDown(String id) {
    Long since = downSinceNanos.get(id);
    if (since != null && clock.getAsLong() - since >= DOWN_FOR.toNanos()) {
      downSinceNanos.remove(id, since);
      return false;
    }
    return since != null;
  }

  private void changed(Cache.Change change) {
    String at = change.path();
    if (at.equals(path)) {
      return;
    }
    Node node = change.now();
    ServiceInstance now =
        node == null ? null : read(at, node).filter(ServiceInstance::enabled).orElse(null);
    ServiceInstance before;
    synchronized (enabled) {
      before = now == null ? enabled.remove(at) : enabled.put(at, now);
      if (Objects.equals(before, now)) {
        return;
      }
      instances = null;
    }
    if (before != null && (now == null || !now.id().equals(before.id()))) {
      downSinceNanos.remove(before.id());
    }
    if (isLoaded) {
      notifyListeners();
    }
  }

  private void notifyListeners() {
    listeners.forEach(listener -> UserCode.notify(listener, instances()));
  }

  private static Optional<ServiceInstance> read(String at, Node node) {
    try {
      return Optional.of(ServiceInstance.fromJson(RetriedReads.data(node)));
    } catch (IllegalArgumentException e) {
      LOG.warn("Ignoring the invalid provider in {}: {}", at, e.getMessage());
      return Optional.empty();
    }
  }
}
