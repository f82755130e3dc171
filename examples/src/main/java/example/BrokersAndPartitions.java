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
import example.support.Table;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A producer balances over live brokers, and consumers share the partitions. A consumer pauses and
 * a broker dies, but each order is billed once.
 */
public final class BrokersAndPartitions {
  static final class Consumer implements PartitionConsumer.Listener {
    /** All work happens on this thread, and only this thread uses {@link #tokens}. */
    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor();

    private final Map<Partition, Long> tokens = new TreeMap<>();

    public static void main(String[] arguments) throws Exception {
      Consumer me = new Consumer();
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        ServiceProvider brokers = findBrokers(client);
        me.reader.scheduleWithFixedDelay(
            () -> brokers.instances().forEach(me::read), 0, 200, MILLISECONDS);
        PartitionGroup group = new PartitionGroup(client, "/consumers/billing");
        PartitionConsumer consumer = group.join(arguments[1], me).join();
        Child.awaitStop();
        if (!consumer.stop(Duration.ofSeconds(10)).join()) {
          System.out.println("stops without a handover");
        }
      } finally {
        me.reader.shutdown();
      }
    }

    private void read(ServiceInstance broker) {
      for (Map.Entry<Partition, Long> owned : new TreeMap<>(tokens).entrySet()) {
        Partition partition = owned.getKey();
        try {
          if (partition.topic().equals(broker.id())) {
            billNext(broker, partition, owned.getValue());
          }
        } catch (IOException | RuntimeException e) { // an exception would cancel all later rounds
          System.out.println("will try " + partition + " again: " + e.getMessage());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }

    private void billNext(ServiceInstance broker, Partition partition, long token)
        throws IOException, InterruptedException {
      Table invoices = Table.named("invoices-" + partition);
      // Fences the previous owner first, or it could still bill the order at this offset.
      long offset = invoices.claim(token);
      Optional<String> order = Broker.fetch(broker, partition.number(), offset);
      if (order.isEmpty()) {
        return;
      }
      Child.work();
      // One transaction stores the invoice and the offset, so a crash can't separate them.
      String what = order.get() + " from " + partition + " at offset " + offset;
      if (invoices.insert(token, order.get(), offset + 1)) {
        System.out.println("bills " + what);
      } else {
        System.out.println("is refused: another owner has claimed " + what);
        tokens.remove(partition);
      }
    }

    @Override
    public void assigned(Partition partition, long token) {
      change(() -> tokens.put(partition, token));
    }

    @Override
    public CompletableFuture<Void> revoked(Partition partition) {
      return change(() -> tokens.remove(partition)); // the next owner begins when this completes
    }

    @Override
    public void lost(Partition partition) {
      change(() -> tokens.remove(partition)); // the next owner may have begun
    }

    private CompletableFuture<Void> change(Runnable change) {
      return CompletableFuture.runAsync(
          () -> {
            change.run();
            System.out.println("owns " + tokens.size() + ": " + tokens.keySet());
          },
          reader);
    }
  }

  static ServiceProvider findBrokers(ConclaveClient client) {
    ServiceDiscovery discovery = new ServiceDiscovery(client, "/services");
    return discovery.provider("brokers", Strategy.roundRobin()).start().join();
  }

  static void send(ServiceProvider brokers, int partition, String order) throws IOException {
    for (int attempt = 1; attempt <= 3; attempt++) {
      ServiceInstance broker = brokers.next().orElseThrow(() -> new IOException("no broker"));
      try {
        Broker.append(broker, partition, order);
        return;
      } catch (ConnectException e) {
        // Nothing was sent. After other failures the broker may have the order, so don't repeat it.
        System.out.println("the producer can't reach " + broker.id());
        brokers.failed(broker);
      }
    }
    throw new IOException("no broker is reachable");
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child east = demo.start("east", Broker.class).await("partitions");
      demo.start("west", Broker.class).await("partitions");
      Child first = demo.start("consumer-1", Consumer.class).await("owns 4");
      Child second = demo.start("consumer-2", Consumer.class).await("owns 2");
      ServiceProvider brokers = findBrokers(demo.client());
      produce(brokers, 1, 4);
      first.await("bills").await("bills");
      second.await("bills").await("bills");

      first.pauseInWork();
      produce(brokers, 5, 8); // two of these wait until consumer-1's session has expired
      second.await("bills").await("bills").await("bills").await("bills");
      first.signal("CONT");
      first.await("at offset").stop();

      east.kill();
      produce(brokers, 9, 10);
      second.await("bills").await("bills").stop();
      for (String partition : List.of("east-0", "east-1", "west-0", "west-1")) {
        List<String> rows = demo.table("invoices-" + partition).rows();
        System.out.println("the database has " + rows + " from " + partition);
      }
    }
  }

  private static void produce(ServiceProvider brokers, int from, int to) throws IOException {
    for (int order = from; order <= to; order++) {
      send(brokers, order / 2 % Broker.PARTITIONS, "order " + order);
    }
  }
}
