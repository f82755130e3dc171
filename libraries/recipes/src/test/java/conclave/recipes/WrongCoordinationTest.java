package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.TransactionOutcome;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.recipes.Configuration.Revision;
import conclave.recipes.GatheringQueue.Start;
import conclave.simulator.ClientMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the simulation detects typical mistakes in the recipes of {@link
 * SimulatedCoordinationTest} within a few seeds.
 */
@Tag("full")
class WrongCoordinationTest {
  private static final int USERS = 5;

  /** A mistake and a recipe that makes it. */
  enum Mistake {
    /** A lost connection counts as the removal of the barrier. */
    PASSES_AFTER_LOST_CONNECTION(
        4,
        members ->
            new BarrierWorkload(
                USERS,
                members,
                (client, path) ->
                    client
                        .existsAndWatch(path)
                        .thenCompose(watched ->
                            watched.value().isEmpty()
                                ? CompletableFuture.completedFuture(null)
                                : watched.event().handle((event, failure) -> null))
                        .handle((passed, failure) -> null))),
    /** The barrier counts as removed when a lagging server doesn't show it yet. */
    TRUSTS_LAGGING_SERVER(
        9,
        members ->
            new BarrierWorkload(
                USERS,
                members,
                (client, path) ->
                    AttemptLoop.start(
                            client,
                            () -> {
                              DeletionWait unsynced = new DeletionWait(client, path, true);
                              unsynced.look();
                              return unsynced;
                            },
                            gone -> (Void) null)
                        .call())),
    /** Two members are enough instead of three. */
    BEGINS_WITH_TWO(
        1,
        members ->
            new DoubleBarrierWorkload(
                USERS,
                members,
                (client, path) ->
                    DoubleBarrierWorkload.Member.of(
                        new DoubleBarrier(client, path, DoubleBarrierWorkload.NEEDED - 1)))),
    /** A member leaves without waiting for the other members. */
    LEAVES_ALONE(
        1,
        members ->
            new DoubleBarrierWorkload(
                USERS,
                members,
                (client, path) -> {
                  DoubleBarrier barrier =
                      new DoubleBarrier(client, path, DoubleBarrierWorkload.NEEDED);
                  return new DoubleBarrierWorkload.Member() {
                    @Override
                    public CompletableFuture<Void> enter() {
                      return barrier.enter();
                    }

                    @Override
                    public CompletableFuture<Void> leave() {
                      return barrier.leave(Duration.ofMillis(5)).thenApply(others -> null);
                    }
                  };
                })),
    /** Each member uses its own read to decide which members take part. */
    READS_OWN_MEMBER_LIST(
        1,
        members ->
            new GatheringQueueWorkload(
                USERS,
                members,
                (client, path, data) -> joinAlone(client, path, data, new CompletableFuture<>()))),
    /** A participant that has voted yes assumes an abort if no decision arrives in time. */
    ABORTS_WITHOUT_DECISION(
        3,
        members ->
            new TwoPhaseCommitWorkload(
                USERS,
                members,
                new TwoPhaseCommitWorkload.Recipe() {
                  @Override
                  public void participate(
                      ConclaveClient client,
                      ClientMachine machine,
                      String name,
                      TwoPhaseCommit.Participant participant) {
                    TwoPhaseCommitWorkload.plain()
                        .participate(client, machine, name, new Impatient(client, participant));
                  }

                  @Override
                  public CompletableFuture<TwoPhaseCommit.Decision> propose(
                      ConclaveClient client,
                      byte[] proposal,
                      Set<String> participants,
                      Duration within) {
                    return TwoPhaseCommitWorkload.plain()
                        .propose(client, proposal, participants, within);
                  }
                })),
    /** The subscriber's position is saved before the message is processed. */
    SAVES_POSITION_TOO_EARLY(
        1,
        members ->
            new PublishSubscribeWorkload(
                USERS,
                members,
                new PublishSubscribeWorkload.Recipe() {
                  @Override
                  public CompletableFuture<Void> deal(CompletableFuture<Void> dealing) {
                    return CompletableFuture.completedFuture(null);
                  }

                  @Override
                  public PublishSubscribe topic(ConclaveClient client) {
                    return PublishSubscribeWorkload.plain().topic(client);
                  }
                })),
    /** A change is repeated after a lost reply. */
    REPEATS_CHANGE(
        1,
        members ->
            new ConfigurationWorkload(
                USERS, members, (client, config, value) -> setBlindly(client, value))),
    /** Priorities are written in two's complement, so negative ones sort last. */
    SORTS_NEGATIVES_LAST(
        2,
        members ->
            SimulatedCoordinationTest.priorities(
                members,
                (queue, item, priority) ->
                    queue.add(
                        ItemCodec.PREFIX + String.format(Locale.ROOT, "%09X", priority),
                        ItemCodec.encode(List.of(item))))),
    /** Items are taken without a check of when they are due. */
    TAKES_TOO_EARLY(
        1,
        members ->
            SimulatedCoordinationTest.delays(
                members, client -> new PriorityQueue(client, QueueWorkload.PATH)::take)),
    /** Processes acquire the locks in different orders. */
    DEADLOCKS(
        1,
        members ->
            SimulatedRecipesTest.contention(
                members,
                (client, user) ->
                    machine ->
                        SimulatedCoordinationTest.locks(
                            client, user % 2 == 0 ? List.of("a", "b") : List.of("b", "a"))));

    private final long foundBy;
    private final IntFunction<SimulatedWorkload> users;

    /**
     * @param foundBy the first seed that detects the mistake. Code changes can invalidate it; then
     *     the test searches for another one.
     */
    Mistake(long foundBy, IntFunction<SimulatedWorkload> users) {
      this.foundBy = foundBy;
      this.users = users;
    }
  }

  /** A participant that aborts when no decision arrives in time. */
  private static final class Impatient implements TwoPhaseCommit.Participant {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ConclaveClient client;
    private final TwoPhaseCommit.Participant participant;
    private final Set<String> told = new HashSet<>();

    Impatient(ConclaveClient client, TwoPhaseCommit.Participant participant) {
      this.client = client;
      this.participant = participant;
    }

    @Override
    public CompletionStage<Boolean> prepare(String id, byte[] proposal) {
      return participant
          .prepare(id, proposal)
          .whenComplete((yes, failure) ->
              client.schedule(
                  () -> {
                    if (!told.contains(id)) {
                      participant.abort(id, proposal);
                    }
                  },
                  PATIENCE));
    }

    @Override
    public CompletionStage<?> commit(String id, byte[] proposal) {
      told.add(id);
      return participant.commit(id, proposal);
    }

    @Override
    public CompletionStage<?> abort(String id, byte[] proposal) {
      told.add(id);
      return participant.abort(id, proposal);
    }
  }

  /** Joins, and completes with the first members at the time of the caller's own read. */
  private static CompletableFuture<Start> joinAlone(
      ConclaveClient client, String path, byte[] data, CompletableFuture<Start> result) {
    String mine = "member-" + client.runtime().newUuid();
    RecipeCalls.untilAnswered(client, () -> client.ensurePath(path))
        .thenCompose(made ->
            RecipeCalls.untilAnswered(
                client, () -> client.create(Paths.child(path, mine), data, CreateMode.PERSISTENT)))
        .whenComplete((made, failure) -> {
          if (failure == null) {
            look(client, path, mine, result);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  private static void look(
      ConclaveClient client, String path, String mine, CompletableFuture<Start> result) {
    RecipeCalls.untilAnswered(client, () -> client.getChildren(path))
        .whenComplete((outcome, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
            return;
          }
          List<String> names =
              outcome.value().map(Children::names).orElse(List.of()).stream()
                  .sorted()
                  .limit(GatheringQueueWorkload.SIZE)
                  .toList();
          if (names.size() < GatheringQueueWorkload.SIZE) {
            client.schedule(() -> look(client, path, mine, result), Duration.ofMillis(100));
            return;
          }
          List<CompletableFuture<byte[]>> all = new ArrayList<>();
          for (String name : names) {
            all.add(
                RecipeCalls.untilAnswered(client, () -> client.getData(Paths.child(path, name)))
                    .thenApply(found -> found.orThrow().data()));
          }
          CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
              .whenComplete((read, lost) -> {
                if (lost == null) {
                  result.complete(
                      new Start(
                          all.stream().map(CompletableFuture::join).toList(), names.indexOf(mine)));
                } else {
                  result.completeExceptionally(lost);
                }
              });
        });
  }

  /**
   * Writes the value and its history entry in one transaction, and repeats that until the server
   * answers.
   */
  private static CompletableFuture<Revision> setBlindly(ConclaveClient client, String value) {
    String path = ConfigurationWorkload.PATH;
    byte[] entry = ("author: operator\nid: " + value + "\n\n" + value).getBytes(UTF_8);
    return RecipeCalls.untilAnswered(
            client,
            () ->
                client
                    .transaction()
                    .setData(path + "/values/setting", value.getBytes(UTF_8), -1)
                    .create(path + "/history/setting/v-", entry, CreateMode.PERSISTENT_SEQUENTIAL)
                    .commit())
        .thenCompose(outcome ->
            outcome instanceof TransactionOutcome.Committed done
                ? CompletableFuture.completedFuture(revision(done, value))
                : makeRoom(client).thenCompose(made -> setBlindly(client, value)));
  }

  private static CompletableFuture<?> makeRoom(ConclaveClient client) {
    return RecipeCalls.untilAnswered(
        client,
        () ->
            client
                .ensurePath(ConfigurationWorkload.PATH + "/values/setting")
                .thenCompose(
                    made -> client.ensurePath(ConfigurationWorkload.PATH + "/history/setting")));
  }

  private static Revision revision(TransactionOutcome.Committed done, String value) {
    String made = Paths.name(done.results().get(1).path());
    return new Revision(
        Long.parseLong(made.substring(2)), value, "operator", Instant.EPOCH, Optional.empty());
  }

  @ParameterizedTest
  @EnumSource
  void plantedMistakeInARecipeIsDetected(Mistake mistake) {
    WrongRecipesTest.assertDetected(mistake, mistake.foundBy, seed -> isFoundBy(seed, mistake));
  }

  private static boolean isFoundBy(long seed, Mistake mistake) {
    return !SimulatedRecipesTest.run(seed, mistake.users, false).isGood();
  }
}
