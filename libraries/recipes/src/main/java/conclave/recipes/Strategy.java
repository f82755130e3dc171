package conclave.recipes;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses among the providers of a service. An object serves one consumer. Thread-safe. */
@FunctionalInterface
public interface Strategy {
  /** Chooses among providers, which have the same order each time; empty only if there are none. */
  Optional<ServiceInstance> choose(List<ServiceInstance> instances);

  /** Chooses the providers in turn. */
  static Strategy roundRobin() {
    AtomicInteger next = new AtomicInteger();
    return instances ->
        instances.isEmpty()
            ? Optional.empty()
            : Optional.of(instances.get(Math.floorMod(next.getAndIncrement(), instances.size())));
  }

  /** Chooses a provider at random, with equal probability. */
  static Strategy random(RandomGenerator dice) {
    return instances ->
        instances.isEmpty()
            ? Optional.empty()
            : Optional.of(instances.get(dice.nextInt(instances.size())));
  }

  /** Chooses the same provider as long as it exists, then another one by the given strategy. */
  static Strategy sticky(Strategy first) {
    return new Strategy() {
      private @Nullable String chosen;

      @Override
      public synchronized Optional<ServiceInstance> choose(List<ServiceInstance> instances) {
        Optional<ServiceInstance> same =
            instances.stream().filter(instance -> instance.id().equals(chosen)).findFirst();
        Optional<ServiceInstance> now = same.isPresent() ? same : first.choose(instances);
        chosen = now.map(ServiceInstance::id).orElse(null);
        return now;
      }
    };
  }

  /**
   * Chooses in proportion to the weights, evenly mixed: with weights 2 and 1 it is A, B, A. A
   * provider of weight 0 receives nothing, unless all have weight 0.
   */
  static Strategy weighted() {
    return new Strategy() {
      /**
       * The distance of each provider from its share: it grows by the weight, and falls when the
       * provider is chosen.
       */
      private final Map<String, Long> credit = new HashMap<>();

      @Override
      public synchronized Optional<ServiceInstance> choose(List<ServiceInstance> instances) {
        credit
            .keySet()
            .retainAll(instances.stream().map(ServiceInstance::id).collect(Collectors.toSet()));
        boolean allZero = instances.stream().allMatch(instance -> instance.weight() == 0);
        long total = 0;
        for (ServiceInstance instance : instances) {
          int weight = allZero ? 1 : instance.weight();
          total += weight;
          credit.merge(instance.id(), (long) weight, Long::sum);
        }
        long sum = total;
        Optional<ServiceInstance> best =
            instances.stream()
                .filter(instance -> allZero || instance.weight() > 0)
                .max(Comparator.comparingLong(instance -> credit.getOrDefault(instance.id(), 0L)));
        best.ifPresent(instance -> credit.merge(instance.id(), -sum, Long::sum));
        return best;
      }
    };
  }
}
