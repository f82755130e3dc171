package conclave.recipes;

import static org.assertj.core.api.Assertions.fail;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.SessionEndedException;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.recipes.ContenderQueue.Verdict;
import conclave.recipes.LockWorkload.Acquisition;
import conclave.simulator.ClientMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the simulation detects typical mistakes in recipes within a few seeds. */
@Tag("full")
class WrongRecipesTest {
  private static final int MOST_SEEDS = 500;

  /** A mistake and a recipe that makes it. */
  enum Mistake {
    /** All contenders watch the first one, so each release notifies all of them. */
    HERD(
        11,
        members ->
            SimulatedRecipesTest.contention(
                members,
                (client, user) ->
                    SimulatedRecipesTest.lock(
                        new Lock(
                            client,
                            queue((contenders, own) ->
                                own == 0 ? Verdict.GO : new Verdict.Behind(contenders.get(0))))))),
    /** The second contender doesn't wait. */
    GRANTS_TWO(
        1,
        members ->
            SimulatedRecipesTest.contention(
                members,
                (client, user) ->
                    SimulatedRecipesTest.lock(
                        new Lock(
                            client,
                            queue((contenders, own) ->
                                own <= 1
                                    ? Verdict.GO
                                    : new Verdict.Behind(contenders.get(own - 1))))))),
    /** The holder ignores the loss of its session. */
    IGNORES_SESSION_LOSS(
        26,
        members ->
            SimulatedRecipesTest.contention(
                members,
                (client, user) -> {
                  Lock lock = new Lock(client, LockWorkload.PATH);
                  return machine -> {
                    CompletableFuture<Held> granted = lock.acquire();
                    CompletableFuture<Held> careless = new CompletableFuture<>();
                    granted.whenComplete((held, failure) -> {
                      if (held == null) {
                        careless.completeExceptionally(failure);
                      } else if (!careless.complete(new Careless(held))) {
                        held.release();
                      }
                    });
                    careless.whenComplete((held, failure) -> {
                      if (careless.isCancelled()) {
                        granted.cancel(false);
                      }
                    });
                    return Acquisition.of(false, careless);
                  };
                })),
    /** After a lost reply, the contender creates a second znode. */
    CREATES_TWO_ZNODES(
        1,
        members ->
            SimulatedRecipesTest.contention(
                members,
                (client, user) ->
                    machine ->
                        Acquisition.of(
                            false,
                            AttemptLoop.start(
                                    client,
                                    () -> {
                                      ConclaveClient bound = RecipeCalls.inOneSession(client);
                                      return new ContenderNode(bound, plain(), true)
                                          .enter(makeBlindly(bound));
                                    },
                                    held -> held)
                                .call()))),
    /** A failed release isn't repeated. */
    RELEASES_ONCE(
        19,
        members ->
            SimulatedRecipesTest.contention(
                members,
                (client, user) -> {
                  Lock lock = new Lock(client, LockWorkload.PATH);
                  return machine -> {
                    CompletableFuture<Held> granted = lock.acquire();
                    return new Acquisition(
                        false,
                        granted,
                        () -> {
                          if (!granted.isDone() || granted.isCompletedExceptionally()) {
                            return CompletableFuture.completedFuture(null);
                          }
                          ContenderNode contender = (ContenderNode) granted.join();
                          return contender
                              .client()
                              .delete(Paths.child(LockWorkload.PATH, contender.znode()), -1)
                              .handle((gone, failure) -> null);
                        });
                  };
                })),
    /** An increment is repeated after a lost reply. */
    REPEATS_INCREMENT(
        4,
        members ->
            new CounterWorkload(
                5, members, client -> () -> addBlindly(client, new CompletableFuture<>()))),
    /** An increment overwrites concurrent changes. */
    OVERWRITES_INCREMENTS(
        1,
        members ->
            new CounterWorkload(
                5, members, client -> () -> addOver(client, new CompletableFuture<>()))),
    /** Reading an item counts as taking it. */
    TAKES_TWICE(
        1,
        members ->
            new QueueWorkload(
                5,
                members,
                client -> {
                  Queue queue = new Queue(client, QueueWorkload.PATH);
                  return new QueueWorkload.Ends() {
                    @Override
                    public CompletableFuture<Void> offer(byte[] item) {
                      return queue.offer(item);
                    }

                    @Override
                    public CompletableFuture<QueueWorkload.Taken> take(ClientMachine machine) {
                      return takeBlindly(client, new CompletableFuture<>())
                          .thenApply(item -> new QueueWorkload.Taken(item, true));
                    }
                  };
                }));

    private final long seed;
    private final IntFunction<SimulatedWorkload> users;

    /**
     * @param seed a seed that detects the mistake. Code changes can invalidate it; then the test
     *     searches for another one.
     */
    Mistake(long seed, IntFunction<SimulatedWorkload> users) {
      this.seed = seed;
      this.users = users;
    }

    private boolean isFoundBy(long seed) {
      return !SimulatedRecipesTest.run(seed, users::apply, false).isGood();
    }
  }

  /** The holder never checks its session. */
  private record Careless(Held held) implements Held {
    @Override
    public long token() {
      return held.token();
    }

    @Override
    public boolean isHeld() {
      return true;
    }

    @Override
    public Duration certainFor() {
      return Duration.ofDays(1);
    }

    @Override
    public CompletableFuture<Loss> lost() {
      return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Void> release() {
      return held.release();
    }

    @Override
    public void close() {
      held.close();
    }
  }

  private static ContenderQueue plain() {
    return ContenderQueue.inTurn(LockWorkload.PATH, Contender.Kind.LOCK, null);
  }

  private static ContenderQueue queue(ContenderQueue.Rule rule) {
    return new ContenderQueue(LockWorkload.PATH, Contender.Kind.LOCK, rule, null);
  }

  private static CompletableFuture<Created> makeBlindly(ConclaveClient bound) {
    String path = LockWorkload.PATH + "/_c_" + bound.runtime().newUuid() + "-lock-";
    return bound
        .create(path, null, CreateMode.EPHEMERAL_SEQUENTIAL, Acl.OPEN)
        .handle((outcome, failure) -> {
          if (outcome instanceof Outcome.Done<Created> done) {
            return CompletableFuture.completedFuture(done.result());
          }
          if (outcome != null) {
            return bound.ensureContainer(LockWorkload.PATH).thenCompose(made -> makeBlindly(bound));
          }
          return ConclaveException.causeOf(failure) instanceof SessionEndedException
              ? CompletableFuture.<Created>failedFuture(failure)
              : makeBlindly(bound);
        })
        .thenCompose(next -> next);
  }

  private static CompletableFuture<Long> addBlindly(
      ConclaveClient client, CompletableFuture<Long> sum) {
    if (client.isEnded()) {
      sum.completeExceptionally(new IllegalStateException("ended"));
      return sum;
    }
    Runnable again = () -> client.schedule(() -> addBlindly(client, sum), Duration.ofMillis(20));
    client
        .getData(CounterWorkload.PATH)
        .whenComplete((read, failure) -> {
          if (read == null) {
            again.run();
          } else if (read instanceof Outcome.Done<Node> done) {
            long next = number(done.result().data()) + 1;
            client
                .setData(CounterWorkload.PATH, bytes(next), done.result().stat().version())
                .whenComplete((set, lost) -> {
                  if (set instanceof Outcome.Done<?>) {
                    sum.complete(next);
                  } else {
                    again.run();
                  }
                });
          } else {
            client
                .create(CounterWorkload.PATH, bytes(0), CreateMode.PERSISTENT)
                .whenComplete((made, lost) -> again.run());
          }
        });
    return sum;
  }

  private static CompletableFuture<Long> addOver(
      ConclaveClient client, CompletableFuture<Long> sum) {
    client
        .getData(CounterWorkload.PATH)
        .thenCompose(read -> {
          byte[] data = read.value().map(Node::data).orElse(null);
          long next = (data == null ? 0 : number(data)) + 1;
          return (data == null
                  ? client.create(CounterWorkload.PATH, bytes(next), CreateMode.PERSISTENT)
                  : client.setData(CounterWorkload.PATH, bytes(next), -1))
              .thenApply(done -> next);
        })
        .whenComplete((next, failure) -> {
          if (next != null) {
            sum.complete(next);
          } else {
            sum.completeExceptionally(failure);
          }
        });
    return sum;
  }

  private static long number(byte[] data) {
    return data.length == 0 ? 0 : ByteBuffer.wrap(data).getLong();
  }

  private static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static CompletableFuture<byte[]> takeBlindly(
      ConclaveClient client, CompletableFuture<byte[]> taken) {
    if (client.isEnded()) {
      taken.completeExceptionally(new IllegalStateException("ended"));
      return taken;
    }
    Runnable again = () -> client.schedule(() -> takeBlindly(client, taken), Duration.ofMillis(50));
    client
        .getChildren(QueueWorkload.PATH)
        .whenComplete((children, failure) -> {
          List<String> names =
              children == null
                  ? List.of()
                  : children.value().map(all -> all.names()).orElse(List.of());
          if (names.isEmpty()) {
            again.run();
            return;
          }
          String first = Paths.child(QueueWorkload.PATH, names.stream().sorted().toList().get(0));
          client
              .getData(first)
              .whenComplete((read, lost) -> {
                if (read instanceof Outcome.Done<Node> done) {
                  // Ignores whether this client or another one has deleted the item.
                  client
                      .delete(first, -1)
                      .whenComplete((gone, nothing) -> taken.complete(done.result().data()));
                } else {
                  again.run();
                }
              });
        });
    return taken;
  }

  @ParameterizedTest
  @EnumSource
  void plantedMistakeInARecipeIsDetected(Mistake mistake) {
    assertDetected(mistake, mistake.seed, mistake::isFoundBy);
  }

  /** Searches for another seed if the known one has become outdated, and prints it. */
  static void assertDetected(Object mistake, long knownSeed, LongPredicate isFoundBy) {
    if (!isFoundBy.test(knownSeed)) {
      long seed =
          LongStream.rangeClosed(1, MOST_SEEDS)
              .filter(isFoundBy)
              .findFirst()
              .orElseGet(() -> fail("not detected: " + mistake));
      System.out.println("To save this search, give " + mistake + " the seed " + seed);
    }
  }
}
