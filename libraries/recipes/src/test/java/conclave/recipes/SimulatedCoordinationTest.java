package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.recipes.LockWorkload.Acquisition;
import conclave.simulator.ClientMachine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs barriers, two-phase commits, publish/subscribe and other recipes in the simulations of
 * {@link SimulatedRecipesTest}.
 */
@Tag("full")
class SimulatedCoordinationTest {
  private static final int USERS = 5;

  /** A recipe, and the seeds that have found bugs in it. */
  enum Recipe {
    BARRIER(
        members ->
            new BarrierWorkload(
                USERS, members, (client, path) -> new Barrier(client, path).awaitRemoval()),
        9,
        10,
        20),
    DOUBLE_BARRIER(
        members ->
            new DoubleBarrierWorkload(
                USERS,
                members,
                (client, path) ->
                    DoubleBarrierWorkload.Member.of(
                        new DoubleBarrier(client, path, DoubleBarrierWorkload.NEEDED))),
        27,
        150),
    GATHERING_QUEUE(members ->
        new GatheringQueueWorkload(
            USERS,
            members,
            (client, path, data) ->
                new GatheringQueue(client, path, GatheringQueueWorkload.SIZE).join(data))),
    TWO_PHASE_COMMIT(
        members -> new TwoPhaseCommitWorkload(USERS, members, TwoPhaseCommitWorkload.plain())),
    PUBLISH_SUBSCRIBE(
        members -> new PublishSubscribeWorkload(USERS, members, PublishSubscribeWorkload.plain())),
    TASK_DISTRIBUTION(members -> new TaskWorkload(USERS, members)),
    CONFIGURATION(members ->
        new ConfigurationWorkload(
            USERS,
            members,
            (client, config, value) -> config.set(ConfigurationWorkload.SETTING, value))),
    PRIORITY_QUEUE(members -> priorities(members, PriorityQueue::offer), 10),
    DELAY_QUEUE(
        members -> delays(members, client -> new DelayQueue(client, QueueWorkload.PATH)::take)),
    MULTI_LOCK(members ->
        SimulatedRecipesTest.contention(
            members, (client, user) -> machine -> locks(client, List.of("a", "b", "c")))),
    LEADER_SELECTOR(members ->
        SimulatedRecipesTest.contention(
            members, (client, user) -> machine -> leadership(client, "user-" + user)));

    final IntFunction<SimulatedWorkload> users;
    final long[] found;

    Recipe(IntFunction<SimulatedWorkload> users, long... found) {
      this.users = users;
      this.found = found;
    }
  }

  static SimulatedWorkload priorities(int members, PriorityOrderCheck.Offer offer) {
    return new QueueWorkload(USERS, members, new PriorityOrderCheck(offer)::open);
  }

  /** Takes items for one process. */
  interface Taker {
    CompletableFuture<byte[]> take();
  }

  /** Creates the taker of a process. */
  interface Takers {
    Taker open(ConclaveClient client);
  }

  static SimulatedWorkload delays(int members, Takers takers) {
    Map<String, Long> due = new HashMap<>();
    return new QueueWorkload(
        USERS,
        members,
        client -> {
          DelayQueue queue = new DelayQueue(client, QueueWorkload.PATH);
          Taker taker = takers.open(client);
          return new QueueWorkload.Ends() {
            @Override
            public CompletableFuture<Void> offer(byte[] item) {
              String name = new String(item, UTF_8);
              long dueMs = client.runtime().currentTimeMs() + Math.floorMod(name.hashCode(), 3_000);
              due.put(name, dueMs);
              return queue.offer(item, Instant.ofEpochMilli(dueMs));
            }

            @Override
            public CompletableFuture<QueueWorkload.Taken> take(ClientMachine machine) {
              return taker
                  .take()
                  .thenApply(item -> {
                    Long dueMs = due.get(new String(item, UTF_8));
                    if (dueMs == null || machine.currentTimeMs() < dueMs) {
                      machine.fail(
                          "no item is taken before it is due",
                          "due=" + dueMs + " now=" + machine.currentTimeMs());
                    }
                    return new QueueWorkload.Taken(item, true);
                  });
            }
          };
        });
  }

  static Acquisition locks(ConclaveClient client, List<String> names) {
    List<Lock> locks = new ArrayList<>();
    names.forEach(name -> locks.add(new Lock(client, LockWorkload.PATH + "/" + name)));
    CompletableFuture<MultiLock.Locks> acquiring = new MultiLock(client, locks).acquire();
    CompletableFuture<Held> granted = new CompletableFuture<>();
    acquiring.whenComplete((held, failure) -> {
      if (failure != null) {
        granted.completeExceptionally(failure);
      } else if (!granted.complete(held)) {
        held.release();
      }
    });
    granted.whenComplete((held, failure) -> {
      if (granted.isCancelled()) {
        acquiring.cancel(false);
      }
    });
    return Acquisition.of(false, granted);
  }

  static Acquisition leadership(ConclaveClient client, String name) {
    CompletableFuture<Held> granted = new CompletableFuture<>();
    CompletableFuture<Void> working = new CompletableFuture<>();
    LeaderSelector selector =
        new LeaderSelector(
            client,
            LockWorkload.PATH,
            name,
            term -> {
              // A process that has already led or has given up ends its term immediately.
              return granted.complete(term) ? working : CompletableFuture.completedFuture(null);
            });
    selector.start();
    return new Acquisition(
        false,
        granted,
        () -> {
          working.complete(null);
          return selector.resign();
        });
  }

  @ParameterizedTest
  @EnumSource
  void recipeKeepsItsGuaranteesDespiteFaults(Recipe recipe) {
    SimulatedRecipesTest.check(recipe.users, recipe.found);
  }
}
