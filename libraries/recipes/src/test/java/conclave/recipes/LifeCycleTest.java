package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.client.Registration;
import conclave.client.WatchEvent;
import conclave.client.WatchMode;
import conclave.harness.FrameRelay;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.testkit.Relay;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The life cycle that all recipes share, on an ordinary day. {@link BacklogTest}, {@link
 * EachZnodeTest} and {@link UnusedParentsTest} have further rules.
 */
class LifeCycleTest extends RecipeTest {
  private static final Duration LONG = Duration.ofSeconds(WAIT_SECONDS);
  private static final byte[] DATA = {1};

  private final WorkLog first = new WorkLog();
  private final WorkLog second = new WorkLog();

  @ParameterizedTest
  @EnumSource
  void stopTakesNoMoreFinishesAndReleases(WorkRecipe recipe) throws Exception {
    ConclaveClient client = client();
    Registration running = recipe.start(client, path, first);
    recipe.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    CompletableFuture<Boolean> stopped = running.stop(LONG);
    settle(client);
    recipe.add(direct.async(), path, "two");
    settle(client);
    assertThat(stopped).isNotDone();
    assertThat(one.work()).isNotDone();
    one.finish();
    assertThat(soon(stopped)).isTrue();
    assertThat(soon(client.getEphemerals("/"))).isEmpty();
    assertThat(first.unread()).isEmpty();
    expectOnlyTheSecondItem(recipe);
  }

  private void expectOnlyTheSecondItem(WorkRecipe recipe) throws InterruptedException {
    recipe.start(client(), path, second);
    String next = second.next().item();
    if (recipe.finishesItems()) {
      assertThat(next).isEqualTo("two");
    }
  }

  @ParameterizedTest
  @EnumSource
  void stopGivesUnfinishedWorkToOtherProcessesAtItsLimit(WorkRecipe recipe) throws Exception {
    Registration running = recipe.start(client(), path, first);
    recipe.add(direct.async(), path, "one");
    // More often than a task may lose its worker.
    for (Duration limit : List.of(Duration.ofMillis(20), Duration.ZERO, Duration.ofMillis(1))) {
      first.skipTo("one");
      assertThat(soon(running.stop(limit))).isFalse();
      running = recipe.start(client(), path, first);
    }
    first.skipTo("one");
  }

  @ParameterizedTest
  @EnumSource
  void stopKeepsItsLimitWithoutAConnection(WorkRecipe recipe) throws Exception {
    Relay relay = relay();
    ConclaveClient client = steadyBehind(relay);
    Registration running = recipe.start(client, path, first);
    recipe.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    relay.refuse();
    one.finish();
    assertThat(soon(running.stop(Duration.ofMillis(20)))).isFalse();
    assertThat(client.certainFor()).isPositive();
    relay.open();
    await().atMost(LONG).until(() -> soon(client.getEphemerals("/")).isEmpty());
  }

  @ParameterizedTest
  @EnumSource
  void closingTheClientWaitsForAStop(WorkRecipe recipe) throws Exception {
    ConclaveClient client = client();
    Registration running = recipe.start(client, path, first);
    recipe.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    CompletableFuture<Boolean> stopped = running.stop(LONG);
    CompletableFuture<Void> closed = client.closeAsync();
    settle(client);
    assertThat(one.work()).isNotDone();
    one.finish();
    soon(closed);
    soon(stopped);
    recipe.add(direct.async(), path, "two");
    expectOnlyTheSecondItem(recipe);
  }

  @Test
  @Tag("full")
  void stopIsNotInOrderIfTheSessionIsLostMeanwhile() throws Exception {
    Relay relay = relay();
    ConclaveClient client = clientBehind(relay);
    Registration running = WorkRecipe.PARTITION_CONSUMER.start(client, path, first);
    WorkRecipe.PARTITION_CONSUMER.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    CompletableFuture<Boolean> stopped = running.stop(Duration.ofDays(1));
    settle(client);
    relay.refuse();
    await().atMost(LONG).until(one.work()::isCancelled);
    relay.open();
    assertThat(soon(stopped)).isFalse();
  }

  /** As in try-with-resources. These two recipes finish their work when they are closed. */
  @ParameterizedTest
  @EnumSource(names = {"QUEUE_CONSUMER", "PARTITION_CONSUMER"})
  void closingTheClientWaitsForAClose(WorkRecipe recipe) throws Exception {
    ConclaveClient client = client();
    Registration running = recipe.start(client, path, first);
    recipe.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    running.close();
    CompletableFuture<Void> closed = client.closeAsync();
    settle(client);
    assertThat(one.work()).as("lost").isNotDone();
    one.finish();
    soon(closed);
    recipe.add(direct.async(), path, "two");
    expectOnlyTheSecondItem(recipe);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void closingTheClientEndsAStopThatWaitsTooLong(WorkRecipe recipe) throws Exception {
    ConclaveClient client = client();
    Registration running = recipe.start(client, path, first);
    recipe.add(direct.async(), path, "one");
    first.next();
    CompletableFuture<Boolean> stopped = running.stop(Duration.ofDays(1));
    client.close();
    assertThat(soon(stopped)).isFalse();
  }

  /** As after {@code shutdownNow}, whose interrupt may arrive later than the client's close. */
  @Test
  void closingTheClientWaitsUntilACancelledTakeHasReturnedItsItem() throws Exception {
    soon(new Queue(direct.async(), path).offer(DATA));
    direct.ensurePath(path + ".journal");
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient client = Cuts.client(relay.connectString(), SESSION_MS)) {
      CompletableFuture<CompletableFuture<byte[]>> taking = new CompletableFuture<>();
      CompletableFuture<Void> closed = new CompletableFuture<>();
      relay.beforeEach(op -> {
        if (op == OpCode.MULTI && !taking.join().isDone()) {
          client.closeAsync().thenAccept(closed::complete);
          taking.join().cancel(false);
        }
      });
      taking.complete(new Queue(client, path).take());
      soon(closed);
    }
    assertThat(children()).hasSize(1);
  }

  @Test
  void closingTheClientWaitsForTheWritesOfAClosedRecipe() throws Exception {
    closeDuringWrites(
        client -> new Queue(client, path + "/a"), it -> it.offer(DATA), it -> it.close());
    closeDuringWrites(
        client -> new ReliableQueue(client, path + "/b", path + "/locks"),
        it -> it.offer(DATA),
        ReliableQueue::close);
    closeDuringWrites(
        client -> new PublishSubscribe(client, path + "/c"),
        it -> it.publish(DATA),
        PublishSubscribe::close);
    closeDuringWrites(
        client -> new Counter(client, path + "/d"), Counter::increment, Counter::close);
  }

  private <T> void closeDuringWrites(
      Function<ConclaveClient, T> open, Function<T, CompletableFuture<?>> write, Consumer<T> close)
      throws Exception {
    ConclaveClient client = client();
    T recipe = open.apply(client);
    soon(write.apply(recipe));
    soon(
        CompletableFuture.supplyAsync(
                () -> {
                  var both = CompletableFuture.allOf(write.apply(recipe), write.apply(recipe));
                  write.apply(recipe).cancel(false);
                  close.accept(recipe);
                  client.close();
                  return both;
                },
                client.executor())
            .join());
  }

  @ParameterizedTest
  @EnumSource
  void closingOnlyTheClientFailsNoItem(WorkRecipe recipe) throws Exception {
    recipe.add(direct.async(), path, "one");
    // More often than a task may lose its worker.
    for (int i = 0; i < 3; i++) {
      try (ConclaveClient client = client()) {
        recipe.start(client, path, first);
        first.skipTo("one");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"QUEUE_CONSUMER, /items, 1", "NAMED_SUBSCRIBER, /subscribers/books, 29"})
  void stopIsNotInOrderIfTheServerRefusesTheResult(WorkRecipe recipe, String znode, int permissions)
      throws Exception {
    ConclaveClient client = client();
    Registration running = recipe.start(client, path, first);
    recipe.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    direct.setAcl(
        path + znode, List.of(new Acl(permissions, Id.ANYONE)), ConclaveClient.ANY_VERSION);
    CompletableFuture<Boolean> stopped = running.stop(LONG);
    settle(client);
    one.finish();
    assertThat(soon(stopped)).isFalse();
  }

  /** Cancelling the future of {@code runAsync} doesn't end its task. */
  @Test
  void unfinishedWorkOfAClosedSelectorLosesItsTermBeforeTheNextOneBegins() throws Exception {
    CompletableFuture<Held> elected = new CompletableFuture<>();
    LeaderSelector selector =
        new LeaderSelector(
            client(),
            path,
            "first",
            term -> {
              elected.complete(term);
              return new CompletableFuture<>();
            });
    selector.start();
    Held term = soon(elected);
    CompletableFuture<Boolean> wasLostFirst =
        new Lock(client(), path).acquire().thenApply(next -> term.lost().isDone());
    selector.close();
    assertThat(soon(wasLostFirst)).isTrue();
  }

  @Test
  void callsThatMayNotRemoveAnItemFail() throws Exception {
    ConclaveClient client = client();
    Queue queue = new Queue(client, path);
    ReliableQueue reliable = new ReliableQueue(client, path, path + "-locks");
    soon(queue.offer(DATA));
    soon(reliable.offer(DATA));
    direct.setAcl(path, List.of(new Acl(Acl.READ, Id.ANYONE)), ConclaveClient.ANY_VERSION);
    assertThatThrownBy(() -> soon(queue.take())).hasCauseInstanceOf(RefusedException.class);
    ReliableQueue.Delivery delivery = soon(reliable.take());
    assertThatThrownBy(() -> soon(delivery.done())).hasCauseInstanceOf(RefusedException.class);
    assertThat(children(path + "-locks")).isEmpty();
  }

  /** Without the znode, the next owner wouldn't wait for the revocation. */
  @Test
  void partitionWhoseOwnersZnodeIsDeletedIsLostAndTakenAgain() throws Exception {
    WorkRecipe.PARTITION_CONSUMER.start(client(), path, first);
    WorkRecipe.PARTITION_CONSUMER.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    direct.delete(path + "/owners/one-0");
    first.next();
    assertThat(one.work()).isCancelled();
    first.finishAll();
  }

  static Stream<String> standing() {
    // A call that waits has nothing to stop, and a cache is only closed.
    return RecipeFamily.all(RecipeFamily::standing).keySet().stream()
        .filter(
            name -> !List.of("Queue take", "ServiceProvider", "LivenessMonitor").contains(name));
  }

  @ParameterizedTest
  @MethodSource("standing")
  @Tag("full")
  void idleRecipeStopsAndLeavesNoEphemeralZnode(String name) throws Exception {
    direct.ensurePath(path);
    ConclaveClient client = keep(soon(ConclaveClient.connect("127.0.0.1:" + port() + path)));
    Object started = RecipeFamily.all(RecipeFamily::standing).get(name).apply(client);
    Registration recipe =
        (Registration) (started instanceof CompletableFuture<?> later ? soon(later) : started);
    settle(client);
    assertThat(soon(recipe.stop(LONG))).isTrue();
    assertThat(soon(client.getEphemerals("/"))).isEmpty();
    assertThat(soon(recipe.stop(Duration.ZERO))).isTrue();
  }

  static Stream<String> rounds() {
    return RecipeRulesTest.rounds();
  }

  /** A server sends events only to clients that may read the znode. */
  @ParameterizedTest
  @MethodSource("rounds")
  @Tag("full")
  void defaultAclHidesAllZnodesOfARecipe(String name) throws Exception {
    String parent = Paths.parent(path);
    List<String> seen = new CopyOnWriteArrayList<>();
    soon(
        direct
            .async()
            .addWatch(
                parent,
                WatchMode.PERSISTENT_RECURSIVE,
                (WatchEvent event) -> seen.add(event.path())));
    ConclaveClient owner =
        keep(
            ConclaveClient.builder("127.0.0.1:" + port())
                .credentials("digest", "shop:secret".getBytes(StandardCharsets.UTF_8))
                .defaultAcl(List.of(new Acl(Acl.ALL, new Id("auth", ""))))
                .connectBlocking());
    RecipeFamily.all(RecipeFamily::rounds).get(name).opener().open(owner, path + "/a/b").run();
    direct.create(parent + "/open", null, CreateMode.PERSISTENT);
    assertThat(seen).containsExactly(parent + "/open");
  }

  /** The client's default ACL is open, and that of the znodes isn't. */
  @Test
  void copiesOfAnotherClientsDataKeepItsAcl() throws Exception {
    List<Acl> acl = List.of(new Acl(Acl.ALL, new Id("ip", "127.0.0.1")));
    ConclaveClient owner =
        keep(ConclaveClient.builder("127.0.0.1:" + port()).defaultAcl(acl).connectBlocking());
    Setting<Integer> pin = Setting.ofInt("pin", 0);
    soon(new Configuration(owner, path, "owner").set(pin, 1));
    soon(new ReliableQueue(owner, path + "/requeued", path + "/locks").offer(DATA));
    soon(new Queue(owner, path + "/cancelled").offer(DATA));
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient client = Cuts.client(relay.connectString(), SESSION_MS)) {
      soon(new Configuration(client, path, "other").set(pin, 2));
      soon(soon(new ReliableQueue(client, path + "/requeued", path + "/locks").take()).requeue());
      CompletableFuture<CompletableFuture<byte[]>> taking = new CompletableFuture<>();
      relay.beforeEach(op -> {
        if (op == OpCode.MULTI) {
          taking.join().cancel(false);
        }
      });
      taking.complete(new Queue(client, path + "/cancelled").take());
      await().atMost(LONG).until(taking.join()::isDone);
    }
    for (String parent : List.of(path + "/history/pin", path + "/requeued", path + "/cancelled")) {
      assertThat(children(parent))
          .filteredOn(name -> !name.equals("journal"))
          .isNotEmpty()
          .allSatisfy(
              name -> assertThat(soon(owner.getAcl(parent + "/" + name)).orThrow()).isEqualTo(acl));
    }
  }

  @Test
  void fullPoolDoesNotRunAHandlerOnTheClientsThread() throws Exception {
    ConclaveClient client = client();
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new ThreadPoolExecutor.CallerRunsPolicy());
    keep(pool::shutdownNow);
    TaskDistribution tasks = new TaskDistribution(client, path);
    List<Task> both = List.of(soon(tasks.submit(DATA)), soon(tasks.submit(DATA)));
    soon(tasks.dispatch("d"));
    soon(
        tasks.work(
            "w",
            2,
            pool,
            job -> {
              job.report("begun").join();
              return CompletableFuture.completedFuture(DATA);
            }));
    for (Task task : both) {
      assertThat(soon(task.result())).isInstanceOf(TaskResult.Done.class);
    }
  }

  @Test
  @Tag("full")
  void subscriberDoesNotRunBesideItsHandlerOfALostSession() throws Exception {
    Relay relay = relay();
    ConclaveClient client = clientBehind(relay);
    WorkRecipe.NAMED_SUBSCRIBER.start(client, path, first);
    WorkRecipe.NAMED_SUBSCRIBER.add(direct.async(), path, "one");
    WorkLog.Begun one = first.next();
    relay.refuse();
    await().atMost(LONG).until(() -> children(path + "/subscribers/books").isEmpty());
    relay.open();
    settle(client);
    settle(client);
    assertThat(first.unread()).isEmpty();
    one.finish();
    assertThat(first.next().item()).isEqualTo("one");
  }

  @Test
  void submitsThatLoseOneConnectionListTheBacklogOnce() throws Exception {
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient client = Cuts.client(relay.connectString(), SESSION_MS)) {
      TaskDistribution tasks = new TaskDistribution(client, path);
      soon(tasks.submit(DATA));
      List<OpCode> sent = new CopyOnWriteArrayList<>();
      relay.beforeEach(sent::add);
      relay.cutAt(1, FrameRelay.Where.BEFORE_THE_SERVER, false);
      for (CompletableFuture<Task> submitted :
          CompletableFuture.supplyAsync(
                  () -> Stream.generate(() -> tasks.submit(DATA)).limit(20).toList(),
                  client.executor())
              .join()) {
        soon(submitted);
      }
      assertThat(sent).filteredOn(OpCode.GET_CHILDREN2::equals).hasSize(2);
      assertThat(children(path + "/tasks")).hasSize(21);
    }
  }

  @Test
  void lockDoesNotWaitForALockBelowIt() throws Exception {
    ConclaveClient client = client();
    new Lock(client, path).lock().close();
    try (Held block = new Lock(client, path + "/block-0").lock()) {
      assertThat(new Lock(client, path).tryLock(Duration.ZERO)).isPresent();
      assertThat(block.isHeld()).isTrue();
    }
  }

  @Test
  @Tag("full")
  void assignmentThatIsDeletedBeforeItsDispatcherHasReadItIsMadeAgain() throws Exception {
    TaskDistribution tasks = new TaskDistribution(direct.async(), path);
    String assignment = path + "/assignments/" + soon(tasks.submit(DATA)).name();
    direct.create(path + "/workers/idle", new byte[] {'1'}, CreateMode.EPHEMERAL);
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient client = Cuts.client(relay.connectString(), SESSION_MS)) {
      CompletableFuture<Void> deleted = new CompletableFuture<>();
      relay.beforeEach(op -> {
        if (!deleted.isDone() && direct.exists(assignment).isPresent()) {
          direct.delete(assignment);
          deleted.complete(null);
        }
      });
      soon(new TaskDistribution(client, path).dispatch("d"));
      soon(deleted);
      await().atMost(LONG).until(() -> direct.exists(assignment).isPresent());
    }
  }

  /** As in a rolling update: the new process starts while the old one prepares. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void overtakenParticipantStopsInOrderOnlyWithTheDecision(boolean isKept) throws Exception {
    Registration old =
        new TwoPhaseCommit(client(), path)
            .participate(
                "bank",
                new TwoPhaseCommit.Participant() {
                  @Override
                  public CompletableFuture<Boolean> prepare(String id, byte[] proposal) {
                    return first.apply("prepare").thenApply(done -> true);
                  }

                  @Override
                  public CompletableFuture<?> commit(String id, byte[] proposal) {
                    return first.apply("commit");
                  }

                  @Override
                  public CompletableFuture<?> abort(String id, byte[] proposal) {
                    return first.apply("abort");
                  }
                });
    // The decision stays until all participants have finished.
    Set<String> names = isKept ? Set.of("bank", "slow") : Set.of("bank");
    new TwoPhaseCommit(direct.async(), path).propose(DATA, names, LONG);
    WorkLog.Begun preparing = first.next();
    String proposal = path + "/" + children().get(0);
    if (isKept) {
      direct.create(
          proposal + "/votes/slow", "yes".getBytes(StandardCharsets.UTF_8), CreateMode.PERSISTENT);
    }
    CompletableFuture<Boolean> stopped = old.stop(LONG);
    WorkRecipe.PARTICIPANT.start(client(), path, item -> CompletableFuture.completedFuture(null));
    await()
        .atMost(LONG)
        .until(() -> isKept ? children(proposal + "/done").contains("bank") : children().isEmpty());
    preparing.finish();
    if (isKept) {
      WorkLog.Begun decided = first.next();
      assertThat(decided.item()).isEqualTo("commit");
      decided.finish();
    }
    assertThat(soon(stopped)).isEqualTo(isKept);
  }

  @Test
  void deliveryWhoseLockIsDeletedDuringAnOutageIsNotDone() throws Exception {
    Relay relay = relay();
    ConclaveClient client = steadyBehind(relay);
    ReliableQueue queue = new ReliableQueue(client, path, path + "-locks");
    soon(queue.offer(DATA));
    ReliableQueue.Delivery old = soon(queue.take());
    relay.refuse();
    await().atMost(LONG).until(() -> !client.state().isConnected());
    direct.delete(path + "-locks/" + old.name());
    ReliableQueue.Delivery next = soon(new ReliableQueue(client(), path, path + "-locks").take());
    CompletableFuture<Boolean> done = old.done();
    relay.open();
    assertThat(soon(done)).isFalse();
    assertThat(soon(next.done())).isTrue();
  }
}
