package conclave.recipes;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.SessionEndedException;
import conclave.client.SessionState;
import conclave.harness.Await;
import conclave.harness.LogLines;
import conclave.testkit.Relay;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holders learn of a loss although a callback blocks their client's thread. */
class BlockedHolderTest extends RecipeTest {
  @Test
  @Tag("full")
  void everythingIsLostBeforeAnotherClientIsGranted() throws Exception {
    Relay relay = relay();
    ConclaveClient client =
        keep(
            ConclaveClient.connect(relay.connectString(), options().withSessionTimeoutMs(4_000))
                .join());
    CompletableFuture<Void> unblock = new CompletableFuture<>();
    keep(() -> unblock.complete(null));
    LeaderLatch latch = new LeaderLatch(client, path + "-latch", "first");
    latch.start();
    ReadWriteLock shared = new ReadWriteLock(client, path + "-shared");
    List<Held> all =
        List.of(
            soon(new Lock(client, path).acquire()),
            soon(new ReentrantLock(client, path + "-again").acquire(this)),
            soon(shared.downgrade(soon(shared.write().acquire()))),
            soon(new Semaphore(client, path + "-leases", 1).acquire()),
            soon(new MultiLock(client, List.of(new Lock(client, path + "-multi"))).acquire()),
            soon(latch.elected()));
    Membership member = soon(new Group(client, path + "-group").join("first", new byte[0]));
    List<CompletableFuture<Boolean>> callbacks =
        all.stream().map(held -> held.lost().thenApply(why -> client.isOnItsThread())).toList();
    CompletableFuture<Loss> atOnce = new CompletableFuture<>();
    ReadOnlyFuture.atOnce(all.get(0).lost(), atOnce::complete);
    CompletableFuture<Boolean> wasLostFirst =
        new Lock(client(), path)
            .acquire()
            .thenApply(next -> all.stream().allMatch(it -> !it.isHeld() && it.lost().isDone()));
    // The server counts from a later time, which leaves a busy machine time to run the timer.
    relay.lag(Duration.ofMillis(500));
    client.blocking().sync("/");
    try (LogLines log = new LogLines(ContenderNode.class)) {
      client.executor().execute(unblock::join);
      relay.stall();

      for (Held held : all) {
        assertThat(held.lost().get(60, SECONDS)).isEqualTo(Loss.SESSION_LOST);
      }
      assertThat(soon(wasLostFirst)).isTrue();
      assertThat(soon(atOnce)).isEqualTo(Loss.SESSION_LOST);
      assertThat(latch.isLeader()).isFalse();
      assertThat(member.isIn()).isFalse();
      assertThat(callbacks).noneMatch(CompletableFuture::isDone);

      unblock.complete(null);
      for (CompletableFuture<Boolean> onItsThread : callbacks) {
        assertThat(soon(onItsThread)).isTrue();
      }
      assertThat(log.messages())
          .filteredOn(line -> line.contains(path + " "))
          .containsExactly(lostLine(all.get(0), "the session is lost"));
    } finally {
      relay.open();
    }
  }

  /** The replies that grant the term wait behind the callback, until the session is lost. */
  @Test
  void termOfALostSessionDoesNotBegin() throws Exception {
    Relay relay = relay();
    ConclaveClient client = clientBehind(relay);
    direct.ensurePath(path);
    CompletableFuture<Void> unblock = new CompletableFuture<>();
    keep(() -> unblock.complete(null));
    CompletableFuture<Boolean> wasLost = new CompletableFuture<>();
    LeaderSelector selector =
        new LeaderSelector(
            client,
            path,
            "me",
            term -> {
              wasLost.complete(term.lost().isDone());
              return new CompletableFuture<>();
            });
    client
        .executor()
        .execute(() -> {
          selector.start();
          client.schedule(unblock::join, Duration.ZERO);
        });
    awaitChildren(1);
    relay.refuse();
    awaitChildren(0);
    Await.until("the loss", () -> client.currentState() == SessionState.LOST);
    unblock.complete(null);
    relay.open();
    assertThat(soon(wasLost)).isFalse();
  }

  @Test
  @Tag("full")
  void lockOfAClosedSessionIsNotGranted() throws Exception {
    ClientOptions options = ClientOptions.defaults().withConnectTimeoutMs(2_000);
    ConclaveClient client = keep(soon(ConclaveClient.connect("127.0.0.1:" + port(), options)));
    direct.ensurePath(path);
    CompletableFuture<Void> unblock = new CompletableFuture<>();
    keep(() -> unblock.complete(null));
    CompletableFuture<Held> granted =
        CompletableFuture.supplyAsync(
                () -> {
                  client.schedule(unblock::join, Duration.ZERO);
                  return new Lock(client, path).acquire();
                },
                client.executor())
            .join();
    awaitChildren(1);
    client.close();
    awaitChildren(0);
    unblock.complete(null);
    assertThatThrownBy(() -> soon(granted)).hasCauseInstanceOf(SessionEndedException.class);
  }

  /** The reply with the second message waits behind the callback, until the session is lost. */
  @Test
  @Tag("full")
  void namedSubscriberOfALostSessionGetsNoMessage() throws Exception {
    Relay relay = relay();
    ConclaveClient client = clientBehind(relay);
    CompletableFuture<Void> unblock = new CompletableFuture<>();
    keep(() -> unblock.complete(null));
    WorkRecipe recipe = WorkRecipe.NAMED_SUBSCRIBER;
    recipe.add(direct.async(), path, "one");
    recipe.add(direct.async(), path, "two");
    WorkLog blocked = new WorkLog();
    recipe.start(client, path, blocked);
    WorkLog.Begun one = blocked.next();
    client
        .executor()
        .execute(() -> {
          one.finish();
          client.schedule(unblock::join, Duration.ZERO);
        });
    Await.until(
        "the position", () -> direct.getData(path + "/subscribers/books").stat().version() > 0);
    WorkLog successor = new WorkLog();
    recipe.start(client(), path, successor);
    relay.refuse();
    assertThat(successor.next().item()).isEqualTo("two");
    Await.until("the loss", () -> client.currentState() == SessionState.LOST);
    unblock.complete(null);
    relay.open();
    settle(client);
    assertThat(blocked.unread()).isEmpty();
  }

  @Test
  void callbackOfTheGrantThatBlocksSeesTheSuspension() throws Exception {
    Relay relay = relay();
    ConclaveClient client = steadyBehind(relay);
    CompletableFuture<Void> paused =
        CompletableFuture.supplyAsync(
                () -> new Lock(client, path).acquire().thenAccept(held -> work(relay, held)),
                client.executor())
            .join();
    try {
      soon(paused);
    } finally {
      relay.open();
    }
  }

  private static void work(Relay relay, Held held) {
    assertThat(held.isHeld()).isTrue();
    relay.refuse();
    try {
      Await.until("the suspension", () -> !held.isHeld());
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    assertThat(held.certainFor()).isPositive();
  }

  @Test
  void deletedZnodeIsLoggedButReleaseAndCloseAreNot() throws Exception {
    try (LogLines log = new LogLines(ContenderNode.class)) {
      ConclaveClient client = client();
      new Lock(client, path).lock().close();
      Held held = new Lock(client, path).lock();
      direct.delete(path + "/" + children().get(0));
      soon(held.verify());
      Held last = new Lock(client, path).lock();
      client.close();

      assertThat(soon(last.lost())).isEqualTo(Loss.CLIENT_ENDED);
      assertThat(log.messages())
          .containsExactly(lostLine(held, "another client has deleted its znode"));
    }
  }

  private String lostLine(Held held, String why) {
    return "Lost the lock, lease or leadership at %s with token %d: %s"
        .formatted(path, held.token(), why);
  }

  @Test
  void blockingCallsKeepTheirLimitAndAcquireNothingLater() throws Exception {
    ConclaveClient client = client();
    CompletableFuture<Void> unblock =
        new CompletableFuture<Void>().completeOnTimeout(null, WAIT_SECONDS, SECONDS);
    keep(() -> unblock.complete(null));
    client.executor().execute(unblock::join);
    assertThat(new Lock(client, path).tryLock(Duration.ofMillis(1))).isEmpty();
    assertThat(new Semaphore(client, path + "-leases", 1).tryLock(Duration.ofMillis(1))).isEmpty();
    assertThat(unblock.complete(null)).as("still blocked").isTrue();
    settle(client);
    assertThat(soon(client.getEphemerals("/"))).isEmpty();
  }

  @Test
  void waitingForAReleaseInACallbackIsRefused() throws Exception {
    ConclaveClient client = client();
    Held locks = soon(new MultiLock(client, List.of(new Lock(client, path + "-multi"))).acquire());
    var consumer =
        (PartitionConsumer) WorkRecipe.PARTITION_CONSUMER.start(client, path, new WorkLog());
    for (Runnable wait :
        List.<Runnable>of(() -> locks.release().join(), () -> consumer.leave().join())) {
      assertThatThrownBy(() -> soon(CompletableFuture.runAsync(wait, client.executor())))
          .hasMessageContaining("a blocking call on the client's own thread");
    }
  }
}
