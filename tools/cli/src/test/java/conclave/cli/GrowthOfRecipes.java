package conclave.cli;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.recipes.AtomicValue;
import conclave.recipes.Barrier;
import conclave.recipes.Configuration;
import conclave.recipes.Counter;
import conclave.recipes.DelayQueue;
import conclave.recipes.DoubleBarrier;
import conclave.recipes.Group;
import conclave.recipes.Held;
import conclave.recipes.LeaderLatch;
import conclave.recipes.LivenessMonitor;
import conclave.recipes.Lock;
import conclave.recipes.MultiLock;
import conclave.recipes.NamingService;
import conclave.recipes.Partition;
import conclave.recipes.PartitionConsumer;
import conclave.recipes.PartitionGroup;
import conclave.recipes.PriorityQueue;
import conclave.recipes.PublishSubscribe;
import conclave.recipes.Queue;
import conclave.recipes.ReadWriteLock;
import conclave.recipes.ReentrantLock;
import conclave.recipes.ReliableQueue;
import conclave.recipes.Semaphore;
import conclave.recipes.ServiceDiscovery;
import conclave.recipes.ServiceInstance;
import conclave.recipes.Setting;
import conclave.recipes.Strategy;
import conclave.recipes.Task;
import conclave.recipes.TaskDistribution;
import conclave.recipes.TwoPhaseCommit;
import conclave.recipes.UniqueIds;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Each recipe with many items, or with many participants. */
final class GrowthOfRecipes implements GrowthTest.Steps {
  private static final byte[] DATA = new byte[10];

  /** Starts all calls at once, and waits for them. */
  private static <T> List<T> all(int count, IntFunction<CompletableFuture<T>> call) {
    return IntStream.range(0, count).mapToObj(call).toList().stream()
        .map(CompletableFuture::join)
        .toList();
  }

  @Override
  public void take(GrowthSite site, int scale) throws Exception {
    items(site, site.client, 500 * scale);
    members(site, site.client, 300 * scale);
    contenders(site, site.client, 50 * scale);
  }

  private static void items(GrowthSite site, ConclaveClient client, int count) throws Exception {
    site.time(
        "Queue",
        () -> {
          Queue queue = new Queue(client, "/queue");
          all(count, i -> queue.offer(DATA));
          all(count, i -> queue.take());
        });
    site.time(
        "PriorityQueue",
        () -> {
          PriorityQueue queue = new PriorityQueue(client, "/priorities");
          all(count, i -> queue.offer(DATA, i % 7));
          all(count, i -> queue.take());
        });
    site.time(
        "DelayQueue",
        () -> {
          DelayQueue queue = new DelayQueue(client, "/delays");
          all(count, i -> queue.offer(DATA, Instant.ofEpochMilli(count - i)));
          all(count, i -> queue.take());
        });
    site.time(
        "ReliableQueue",
        () -> {
          ReliableQueue queue = new ReliableQueue(client, "/reliable", "/reliable-locks");
          all(count, i -> queue.offer(DATA));
          all(count, i -> queue.take().thenCompose(delivery -> delivery.done()));
        });
    site.time(
        "PublishSubscribe",
        () -> {
          PublishSubscribe topic = new PublishSubscribe(client, "/topic", count, 2 * count);
          CountDownLatch received = new CountDownLatch(count);
          try (var subscription = topic.subscribe(message -> received.countDown()).join()) {
            all(count, i -> topic.publish(DATA));
            received.await();
          }
        });
    site.time(
        "TaskDistribution",
        () -> {
          TaskDistribution work = new TaskDistribution(client, "/work");
          List<Task> tasks = all(count, i -> work.submit(DATA));
          try (var dispatcher = work.dispatch("d").join();
              var worker = work.work("w", 20, Runnable::run, job -> completedFuture(DATA)).join()) {
            all(count, i -> tasks.get(i).result());
          }
        });
    site.time(
        "Counter",
        () -> {
          Counter counter = new Counter(client, "/counter");
          all(count, i -> counter.increment());
        });
    site.time(
        "AtomicValue",
        () -> {
          AtomicValue<Integer> value = AtomicValue.ofInt(client, "/value", 0);
          all(count, i -> value.update(old -> old + 1));
        });
    site.time(
        "UniqueIds",
        () -> {
          UniqueIds ids = new UniqueIds(client, "/ids", 10);
          all(count, i -> ids.next());
        });
    site.time(
        "NamingService",
        () -> {
          NamingService names = new NamingService(client, "/names");
          all(count, i -> names.bind("a/" + i, "value"));
          assertThat(names.list("a").join()).hasSize(count);
        });
    site.time(
        "Configuration",
        () -> {
          Configuration settings = new Configuration(client, "/settings", "test", count);
          Setting<Integer> setting = Setting.ofInt("size", 0);
          IntStream.range(0, count / 5).forEach(i -> settings.set(setting, i).join());
          settings.history(setting).join();
        });
    site.time(
        "TwoPhaseCommit",
        () -> {
          TwoPhaseCommit commits = new TwoPhaseCommit(client, "/commits");
          try (var participant = commits.participate("p", new Agreeing())) {
            all(count / 10, i -> commits.propose(DATA, Set.of("p"), Duration.ofMinutes(1)));
            commits.recover().join();
          }
        });
    site.time(
        "PartitionGroup",
        () -> {
          PartitionGroup group = new PartitionGroup(client, "/partitions");
          Owning owning = new Owning(new CountDownLatch(count / 5));
          group.declareTopic("topic", count / 5).join();
          PartitionConsumer consumer = group.join("c", owning).join();
          owning.missing.await();
          consumer.leave().join();
        });
  }

  private static void members(GrowthSite site, ConclaveClient client, int count) throws Exception {
    site.time(
        "Group",
        () -> {
          try (Group group = new Group(client, "/group").start().join()) {
            CompletableFuture<Void> complete = group.when(members -> members.size() == count);
            all(count, i -> group.join("m" + i, DATA));
            complete.join();
            IntStream.range(0, count).forEach(i -> assertThat(group.member("m" + i)).isPresent());
          }
        });
    site.time(
        "LivenessMonitor",
        () -> {
          List<String> expected = IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
          try (var monitor = new LivenessMonitor(client, "/group", expected).start().join()) {
            assertThat(monitor.isHealthy()).isTrue();
            monitor.report();
          }
        });
    site.time(
        "ServiceDiscovery",
        () -> {
          ServiceDiscovery discovery = new ServiceDiscovery(client, "/services");
          all(count, i -> discovery.register(ServiceInstance.of("orders", "10.0.0.1", i + 1)));
          try (var provider = discovery.provider("orders", Strategy.weighted()).start().join()) {
            IntStream.range(0, 10).forEach(i -> provider.failed(provider.next().orElseThrow()));
          }
        });
    site.get("readService", "services/services/orders");
    site.pages("listCoordination", "coordination/services?limit=100");
    site.ask("shell getEphemerals", "/");
  }

  private static void contenders(GrowthSite site, ConclaveClient client, int count)
      throws Exception {
    site.time("Lock", () -> inTurn(count, i -> new Lock(client, "/lock").acquire()));
    site.time(
        "Semaphore", () -> inTurn(count, i -> new Semaphore(client, "/semaphore", 3).acquire()));
    site.time(
        "ReadWriteLock",
        () -> {
          ReadWriteLock lock = new ReadWriteLock(client, "/shared");
          inTurn(count, i -> (i % 5 == 0 ? lock.write() : lock.read()).acquire());
        });
    site.time(
        "ReentrantLock",
        () -> {
          ReentrantLock lock = new ReentrantLock(client, "/reentrant");
          inTurn(count, i -> lock.acquire(new Object()));
        });
    site.time(
        "MultiLock",
        () -> {
          var locks =
              IntStream.range(0, count).mapToObj(i -> new Lock(client, "/multi/" + i)).toList();
          new MultiLock(client, locks).acquire().join().close();
        });
    site.time(
        "LeaderLatch",
        () ->
            all(
                count,
                i -> {
                  LeaderLatch latch = new LeaderLatch(client, "/latch", "c" + i);
                  latch.start();
                  return latch.elected().thenCompose(term -> latch.resign());
                }));
    site.time(
        "Barrier",
        () -> {
          Barrier barrier = new Barrier(client, "/barrier");
          barrier.raise().join();
          all(count + 1, i -> i < count ? barrier.awaitRemoval() : barrier.remove());
        });
    site.time(
        "DoubleBarrier",
        () ->
            all(
                count,
                i -> {
                  DoubleBarrier barrier = new DoubleBarrier(client, "/double", count);
                  return barrier.enter().thenCompose(entered -> barrier.leave());
                }));
  }

  private static void inTurn(int count, IntFunction<CompletableFuture<Held>> acquire) {
    all(count, i -> acquire.apply(i).thenCompose(Held::release));
  }

  private record Agreeing() implements TwoPhaseCommit.Participant {
    @Override
    public CompletionStage<Boolean> prepare(String id, byte[] proposal) {
      return completedFuture(true);
    }

    @Override
    public CompletionStage<?> commit(String id, byte[] proposal) {
      return completedFuture(null);
    }

    @Override
    public CompletionStage<?> abort(String id, byte[] proposal) {
      return completedFuture(null);
    }
  }

  private record Owning(CountDownLatch missing) implements PartitionConsumer.Listener {
    @Override
    public void assigned(Partition partition, long token) {
      missing.countDown();
    }

    @Override
    public CompletableFuture<Void> revoked(Partition partition) {
      return completedFuture(null);
    }

    @Override
    public void lost(Partition partition) {}
  }
}
