package conclave.recipes;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.UserCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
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
  private volatile List<ServiceInstance> instances = List.of();

  ServiceProvider(ConclaveClient client, String path, Strategy strategy, LongSupplier clock) {
    this.path = path;
    this.strategy = strategy;
    this.clock = clock;
    this.cache = client.cache(path, Cache.Depth.CHILDREN);
    cache.onChange(change -> refresh());
  }

  /** Completes when the providers are known. */
  public CompletableFuture<ServiceProvider> start() {
    return cache.start().thenApply(loaded -> this);
  }

  /** All registered and enabled providers, by id. */
  public List<ServiceInstance> instances() {
    return instances;
  }

  /** The provider for the next call; empty when there is none. */
  public Optional<ServiceInstance> next() {
    List<ServiceInstance> all = instances;
    List<ServiceInstance> well = all.stream().filter(instance -> !isDown(instance.id())).toList();
    // If all have failed, it is better to try one than to give up.
    return strategy.choose(well.isEmpty() ? all : well);
  }

  /** Reports that a call to this provider has failed. It receives no work for half a minute. */
  public void failed(ServiceInstance instance) {
    downSinceNanos.put(instance.id(), clock.getAsLong());
    if (instances.stream().noneMatch(known -> known.id().equals(instance.id()))) {
      // It has left, so no later change of the list removes the entry.
      downSinceNanos.remove(instance.id());
    }
  }

  /** Reports the providers after every change. */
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

  private void refresh() {
    List<ServiceInstance> found = new ArrayList<>();
    cache
        .nodes()
        .forEach((at, node) -> {
          if (!at.equals(path)) {
            read(at, node).filter(ServiceInstance::enabled).ifPresent(found::add);
          }
        });
    if (!found.equals(instances)) {
      instances = List.copyOf(found);
      downSinceNanos
          .keySet()
          .removeIf(id -> found.stream().noneMatch(instance -> instance.id().equals(id)));
      listeners.forEach(listener -> UserCode.notify(listener, instances));
    }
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
