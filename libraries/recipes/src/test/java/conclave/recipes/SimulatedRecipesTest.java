package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.recipes.LockWorkload.Acquisition;
import conclave.simulator.ClientMachine;
import conclave.simulator.Options;
import conclave.simulator.Simulation;
import conclave.simulator.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs recipes on the production client in simulations. The seed determines the faults of servers
 * and client processes, which pause, end or lose their connections at any moment.
 *
 * <p>{@code -Dsimulated.seeds=N} runs N seeds for each recipe, {@code -Dsimulated.seed=S} runs one
 * seed, and {@code -Dsimulated.trace=true} prints what happens.
 */
class SimulatedRecipesTest {
  private static final int USERS = 5;

  static Verdict run(long seed, IntFunction<SimulatedWorkload> users, boolean trace) {
    Options options = Options.plain(seed, 40_000);
    int members = seed % 4 == 0 ? 5 : 3;
    options = options.withMembers(members, 0).withLoad(1, 2_000, 1).withSyncLimit(2);
    return Simulation.run(
        seed, options, users.apply(members), 1_500, trace ? System.out::println : null);
  }

  static SimulatedWorkload locks(int members) {
    return contention(members, (client, user) -> lock(new Lock(client, LockWorkload.PATH)));
  }

  static LockWorkload contention(int members, LockWorkload.Recipe recipe) {
    return new LockWorkload(USERS, members, recipe, 1, true);
  }

  static LockWorkload.Contender lock(Lock lock) {
    return machine ->
        machine.random().nextInt(6) == 0
            ? soon(machine, lock::tryAcquire)
            : Acquisition.of(false, lock.acquire());
  }

  /** An acquisition with a time limit, which may end without the lock. */
  private static Acquisition soon(
      ClientMachine machine, Function<Duration, CompletableFuture<Optional<Held>>> tries) {
    CompletableFuture<Held> granted = new CompletableFuture<>();
    tries
        .apply(Duration.ofMillis(machine.random().nextInt(3) * 500L))
        .whenComplete((held, failure) -> {
          if (failure != null) {
            granted.completeExceptionally(failure);
          } else if (held.isEmpty()) {
            granted.cancel(false);
          } else if (!granted.complete(held.get())) {
            held.get().release();
          }
        });
    return Acquisition.of(false, granted);
  }

  static SimulatedWorkload readersAndWriters(int members) {
    return new LockWorkload(
        USERS,
        members,
        (client, user) -> {
          ReadWriteLock lock = new ReadWriteLock(client, LockWorkload.PATH);
          return machine -> {
            boolean reads = machine.random().nextInt(3) > 0;
            return Acquisition.of(reads, (reads ? lock.read() : lock.write()).acquire());
          };
        },
        1,
        false);
  }

  static SimulatedWorkload semaphores(int members) {
    return new LockWorkload(
        USERS,
        members,
        (client, user) -> {
          Semaphore semaphore = new Semaphore(client, LockWorkload.PATH, 2);
          return machine -> Acquisition.of(false, semaphore.acquire());
        },
        2,
        false);
  }

  static SimulatedWorkload latches(int members) {
    return contention(
        members,
        (client, user) ->
            machine -> {
              LeaderLatch latch = new LeaderLatch(client, LockWorkload.PATH, "user-" + user);
              latch.start();
              return new Acquisition(false, latch.elected(), latch::resign);
            });
  }

  static SimulatedWorkload selectors(int members) {
    return contention(
        members,
        (client, user) ->
            machine -> {
              CompletableFuture<Held> elected = new CompletableFuture<>();
              LeaderSelector selector =
                  new LeaderSelector(
                      client,
                      LockWorkload.PATH,
                      "user-" + user,
                      term -> {
                        elected.complete(term);
                        return new CompletableFuture<Void>();
                      });
              selector.start();
              return new Acquisition(false, elected, selector::resign);
            });
  }

  /** Processes compete for the first lock. The second lock has no other contenders. */
  static SimulatedWorkload multiLocks(int members) {
    return contention(
        members,
        (client, user) -> {
          Lock lock = new Lock(client, LockWorkload.PATH);
          MultiLock locks =
              new MultiLock(client, List.of(lock, new Lock(client, "/free-" + user), lock));
          return machine -> {
            CompletableFuture<MultiLock.Locks> both = locks.acquire();
            CompletableFuture<Held> first = new CompletableFuture<>();
            both.whenComplete((held, failure) -> {
              if (held == null) {
                first.completeExceptionally(failure);
              } else if (!first.complete(held.each().get(0))) {
                held.release();
              }
            });
            first.whenComplete((held, failure) -> both.cancel(false));
            return new Acquisition(
                false,
                first,
                () ->
                    both.isDone() && !both.isCompletedExceptionally()
                        ? both.join().release()
                        : CompletableFuture.completedFuture(null));
          };
        });
  }

  static SimulatedWorkload counters(int members) {
    return new CounterWorkload(
        USERS, members, client -> new Counter(client, CounterWorkload.PATH)::increment);
  }

  static SimulatedWorkload queues(int members) {
    return new QueueWorkload(
        USERS, members, client -> QueueWorkload.ends(new Queue(client, QueueWorkload.PATH)));
  }

  static SimulatedWorkload reliableQueues(int members) {
    return new QueueWorkload(
        USERS,
        members,
        client -> {
          ReliableQueue queue =
              new ReliableQueue(client, QueueWorkload.PATH, QueueWorkload.PATH + "-locks");
          return new QueueWorkload.Ends() {
            @Override
            public CompletableFuture<Void> offer(byte[] item) {
              return queue.offer(item);
            }

            @Override
            public CompletableFuture<QueueWorkload.Taken> take(ClientMachine machine) {
              return queue.take().thenCompose(delivery -> deal(machine, delivery));
            }
          };
        });
  }

  /** If done() returns false, another consumer may process the item again. */
  private static CompletableFuture<QueueWorkload.Taken> deal(
      ClientMachine machine, ReliableQueue.Delivery delivery) {
    CompletableFuture<QueueWorkload.Taken> dealt = new CompletableFuture<>();
    machine.after(
        Duration.ofMillis(machine.random().nextInt(400)).toNanos(),
        () ->
            delivery
                .done()
                .whenComplete((done, failure) -> {
                  if (failure != null) {
                    dealt.completeExceptionally(failure);
                  } else {
                    dealt.complete(new QueueWorkload.Taken(delivery.item(), done));
                  }
                }));
    return dealt;
  }

  static SimulatedWorkload partitions(int members) {
    return new PartitionWorkload(USERS, members);
  }

  @Test
  @Tag("full")
  void partitionGroupAssignsEachPartitionToOneConsumer() {
    check(SimulatedRecipesTest::partitions);
  }

  @Test
  @Tag("full")
  void lockHasOneHolderAtATime() {
    check(SimulatedRecipesTest::locks);
  }

  @Test
  @Tag("full")
  void holderWithABlockedThreadKeepsItsLockOrNoticesTheLossInTime() {
    List<LockWorkload> runs = new ArrayList<>();
    check(
        members -> {
          LockWorkload run =
              contention(members, (client, user) -> lock(new Lock(client, LockWorkload.PATH)));
          runs.add(run);
          return run.withBlockedThreads();
        },
        6,
        7);
    assertThat(runs).anyMatch(run -> run.keptWhileBlocked() > 0);
    assertThat(runs).anyMatch(run -> run.lossesWhileBlocked() > 0);
  }

  @Test
  @Tag("full")
  void readWriteLockNeverGrantsAWriterWithOtherHolders() {
    check(SimulatedRecipesTest::readersAndWriters);
  }

  @Test
  @Tag("full")
  void semaphoreGrantsNoMoreLeasesThanItsCount() {
    check(SimulatedRecipesTest::semaphores);
  }

  @Test
  @Tag("full")
  void leaderLatchElectsOneLeaderAtATime() {
    check(SimulatedRecipesTest::latches);
  }

  @Test
  @Tag("full")
  void leaderSelectorElectsOneLeaderAtATime() {
    check(SimulatedRecipesTest::selectors);
  }

  @Test
  @Tag("full")
  void multiLockHasOneHolderAtATime() {
    check(SimulatedRecipesTest::multiLocks);
  }

  @Test
  @Tag("full")
  void counterCountsEachIncrementOnce() {
    check(SimulatedRecipesTest::counters);
  }

  @Test
  @Tag("full")
  void queueDeliversEachItemOnce() {
    check(SimulatedRecipesTest::queues);
  }

  @Test
  @Tag("full")
  void reliableQueueLosesNoItem() {
    check(SimulatedRecipesTest::reliableQueues);
  }

  @Test
  @Tag("full")
  void sameSeedGivesTheSameRun() {
    for (IntFunction<SimulatedWorkload> users :
        List.<IntFunction<SimulatedWorkload>>of(
            SimulatedRecipesTest::semaphores, SimulatedRecipesTest::reliableQueues)) {
      assertThat(run(5, users, false).trace()).isEqualTo(run(5, users, false).trace());
    }
  }

  static void check(IntFunction<SimulatedWorkload> users, long... moreSeeds) {
    long only = Long.getLong("simulated.seed", -1);
    long first = only < 0 ? 1 : only;
    int count = only < 0 ? Integer.getInteger("simulated.seeds", 2) : 1;
    LongStream seeds =
        LongStream.concat(LongStream.range(first, first + count), LongStream.of(moreSeeds));
    List<String> broken = new ArrayList<>();
    for (long seed : seeds.toArray()) {
      Verdict verdict = run(seed, users, Boolean.getBoolean("simulated.trace"));
      if (!verdict.isGood()) {
        broken.add("seed " + seed + ": " + verdict.violation());
      }
    }
    assertThat(broken)
        .as("failed seeds; repeat one with -Dsimulated.seed=S -Dsimulated.trace=true")
        .isEmpty();
  }
}
