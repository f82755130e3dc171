package example;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import conclave.client.ConclaveClient;
import conclave.recipes.Partition;
import conclave.recipes.PartitionConsumer;
import conclave.recipes.PartitionGroup;
import conclave.recipes.ServiceDiscovery;
import conclave.recipes.ServiceInstance;
import conclave.recipes.ServiceProvider;
import conclave.recipes.Strategy;
import example.support.Broker;
import example.support.Child;
import example.support.Demo;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** A producer balances over live brokers, and consumers share the partitions. One of each dies. */
public final class BrokersAndPartitions {
  static final class Consumer implements PartitionConsumer.Listener {
    /** All reads happen on this thread, and only this thread uses {@link #owned}. */
    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor();

    private final Set<Partition> owned = new TreeSet<>();

    public static void main(String[] arguments) throws Exception {
      Consumer me = new Consumer();
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        ServiceProvider brokers = findBrokers(client);
        me.reader.scheduleWithFixedDelay(
            () -> brokers.instances().forEach(me::read), 0, 100, MILLISECONDS);
        PartitionGroup group = new PartitionGroup(client, "/consumers/billing");
        PartitionConsumer consumer = group.join(arguments[1], me).join();
        Child.awaitStop();
        consumer.stop(Duration.ofSeconds(10)).join();
      } finally {
        me.reader.shutdown();
      }
    }

    private void read(ServiceInstance broker) {
      for (Partition partition : owned) {
        if (partition.topic().equals(broker.id())) {
          Broker.poll(broker, partition.number())
              .ifPresent(order -> System.out.println("reads " + order + " from " + partition));
        }
      }
    }

    @Override
    public void assigned(Partition partition, long token) {
      change(() -> owned.add(partition));
    }

    @Override
    public CompletableFuture<Void> revoked(Partition partition) {
      return change(() -> owned.remove(partition)); // the next owner begins when this completes
    }

    @Override
    public void lost(Partition partition) {
      change(() -> owned.remove(partition)); // the next owner may have begun
    }

    private CompletableFuture<Void> change(Runnable change) {
      return CompletableFuture.runAsync(
          () -> {
            change.run();
            System.out.println("owns " + owned.size() + ": " + owned);
          },
          reader);
    }
  }

  static ServiceProvider findBrokers(ConclaveClient client) {
    ServiceDiscovery discovery = new ServiceDiscovery(client, "/services");
    return discovery.provider("brokers", Strategy.roundRobin()).start().join();
  }

  static void produce(ServiceProvider brokers, int from, int to) {
    for (int order = from; order <= to; order++) {
      int partition = order / 2 % Broker.PARTITIONS;
      ServiceInstance broker = brokers.next().orElseThrow();
      while (!Broker.append(broker, partition, "order " + order)) {
        System.out.println("the producer can't reach " + broker.id());
        brokers.failed(broker);
        broker = brokers.next().orElseThrow();
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child east = demo.start("east", Broker.class).await("partitions");
      demo.start("west", Broker.class).await("partitions");
      Child first = demo.start("consumer-1", Consumer.class).await("owns 4");
      Child second = demo.start("consumer-2", Consumer.class).await("owns 2");
      ServiceProvider brokers = findBrokers(demo.client());
      produce(brokers, 1, 4);
      first.await("reads").await("reads");
      second.await("reads").await("reads");

      first.kill();
      produce(brokers, 5, 8); // two of these wait until consumer-1's session has expired
      second.await("reads").await("reads").await("reads").await("reads");

      east.kill();
      produce(brokers, 9, 10);
      second.await("reads").await("reads").stop();
    }
  }
}
