package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.client.Created;
import conclave.client.SessionEndedException;
import conclave.client.SessionState;
import conclave.protocol.CreateMode;
import conclave.recipes.ContenderQueue.Verdict;
import conclave.testkit.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The lock, and the contender queue that it shares with other recipes. */
class LockTest extends RecipeTest {

  @Test
  void invalidPathIsRefusedByTheConstructor() {
    assertThatThrownBy(() -> new Lock(client(), "no/slash"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no/slash");
  }

  @Test
  void lockIsGrantedInTheOrderOfRequests() throws Exception {
    List<Long> tokens = new ArrayList<>();
    List<CompletableFuture<Held>> asked = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      asked.add(new Lock(client(), path).acquire());
      awaitChildren(i + 1);
    }
    for (CompletableFuture<Held> next : asked) {
      Held held = soon(next);
      assertThat(held.isHeld()).isTrue();
      assertThat(asked.stream().filter(CompletableFuture::isDone).count())
          .isEqualTo(tokens.size() + 1);
      tokens.add(held.token());
      soon(held.release());
      assertThat(held.isHeld()).isFalse();
      assertThat(held.certainFor()).isZero();
    }
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
    assertThat(children()).isEmpty();
    awaitNoWatches();
  }

  @Test
  void lockIsExclusive() throws Exception {
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int c = 0; c < 4; c++) {
      Lock lock = new Lock(client(), path);
      for (int i = 0; i < 25; i++) {
        all.add(
            lock.acquire()
                .thenCompose(held -> {
                  most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                  inside.decrementAndGet();
                  return held.release();
                }));
      }
    }
    soon(CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
    assertThat(most).hasValue(1);
    assertThat(children()).isEmpty();
  }

  @Test
  void tryWithResourcesReleasesTheLock() throws Exception {
    Lock lock = new Lock(client(), path);
    try (Held held = lock.lock()) {
      assertThat(held.isHeld()).isTrue();
      assertThat(held.certainFor()).isBetween(Duration.ofMillis(1), Duration.ofMillis(SESSION_MS));
      assertThat(lock.tryLock(Duration.ZERO)).isEmpty();
      awaitChildren(1);
      assertThat(children()).singleElement().asString().matches("_c_[0-9a-f-]{36}-lock-0000000000");
    }
    assertThat(children()).isEmpty();
    try (Held again = lock.tryLock(Duration.ZERO).orElseThrow()) {
      assertThat(again.isHeld()).isTrue();
    }
  }

  @Test
  void blockingOnTheClientsThreadIsRefused() throws Exception {
    ConclaveClient client = client();
    CompletableFuture<Held> onItsThread =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return new Lock(client, path).lock();
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            },
            client.executor());
    assertThatThrownBy(() -> soon(onItsThread))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void timedOutTryLockLeavesNoZnodesOrWatches() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    ConclaveClient impatient = client();
    assertThat(soon(new Lock(impatient, path).tryAcquire(Duration.ofMillis(300)))).isEmpty();
    awaitChildren(1);
    // The holder's watch on its own znode.
    awaitWatches(1);
    assertThat(holder.isHeld()).isTrue();
    holder.close();
    awaitNoWatches();
  }

  @Test
  void timedOutFutureLeavesNoZnodesOrWatches() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    CompletableFuture<Held> waiting = new Lock(client(), path).acquire();
    awaitChildren(2);
    waiting.orTimeout(1, TimeUnit.MILLISECONDS);
    awaitChildren(1);
    holder.close();
    awaitNoWatches();
  }

  @Test
  void cancellationAtAnyMomentLeavesNoZnodesOrWatches() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    Lock lock = new Lock(client(), path);
    for (int i = 0; i < 50; i++) {
      CompletableFuture<Held> acquiring = lock.acquire();
      for (int spin = 0; spin < i * 20_000; spin++) {
        Thread.onSpinWait();
      }
      acquiring.cancel(false);
    }
    CompletableFuture<Optional<Held>> bounded = lock.tryAcquire(Duration.ofSeconds(100));
    awaitChildren(2);
    bounded.cancel(false);
    awaitChildren(1);
    awaitWatches(1);
    holder.close();
    awaitNoWatches();
  }

  @Test
  void interruptedContenderLeavesNoZnode() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    ConclaveClient client = client();
    AtomicBoolean interrupted = new AtomicBoolean();
    Thread waiter =
        new Thread(() -> {
          try (Held held = new Lock(client, path).lock()) {
            throw new IllegalStateException("granted at the same time as " + held);
          } catch (InterruptedException e) {
            interrupted.set(true);
          }
        });
    waiter.start();
    awaitChildren(2);
    waiter.interrupt();
    waiter.join();
    assertThat(interrupted).isTrue();
    awaitChildren(1);
    holder.close();
  }

  @Test
  void cancelledContenderInTheQueueGrantsNoOtherContender() throws Exception {
    Held first = soon(new Lock(client(), path).acquire());
    CompletableFuture<Held> second = new Lock(client(), path).acquire();
    awaitChildren(2);
    CompletableFuture<Held> third = new Lock(client(), path).acquire();
    awaitChildren(3);
    second.cancel(false);
    awaitChildren(2);
    assertThat(third).isNotDone();
    first.close();
    soon(third).close();
    awaitNoWatches();
  }

  @Test
  void contenderDoesNotWaitForAPredecessorDeletedBeforeTheWatch() throws Exception {
    AtomicInteger judged = new AtomicInteger();
    ContenderQueue queue =
        new ContenderQueue(
            path,
            Contender.Kind.LOCK,
            (contenders, own) ->
                judged.incrementAndGet() == 1
                    ? new Verdict.Behind("_c_gone-lock-0000000000")
                    : ContenderQueue.Rule.IN_TURN.judge(contenders, own),
            null);
    Held held = soon(queue.acquire(client()).call());
    assertThat(judged).hasValue(2);
    // The holder's watch on its own znode, which is set after a delay; none on the missing znode.
    awaitWatches(1);
    held.close();
    awaitNoWatches();
  }

  @Test
  @Tag("full")
  void contenderStillWaitsWhenThePredecessorsDataChanges() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    String znode = path + "/" + children().get(0);
    CompletableFuture<Held> second = new Lock(client(), path).acquire();
    awaitChildren(2);
    awaitWatches(3);
    direct.setData(znode, new byte[] {1}, ConclaveClient.ANY_VERSION);
    awaitWatches(3);
    assertThat(holder.isHeld()).isTrue();
    assertThat(second).isNotDone();
    holder.close();
    soon(second).close();
  }

  @Test
  void contenderQueuesUpAgainWhenItsZnodeIsDeleted() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    String first = children().get(0);
    CompletableFuture<Held> second = new Lock(client(), path).acquire();
    awaitChildren(2);
    String second0 = children().stream().filter(name -> !name.equals(first)).findFirst().get();
    direct.delete(path + "/" + second0, ConclaveClient.ANY_VERSION);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> children().size() == 2 && !children().contains(second0));
    assertThat(second).isNotDone();
    holder.close();
    soon(second).close();
    awaitNoWatches();
  }

  @Test
  void holderIsNotifiedWhenItsZnodeIsDeleted() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    direct.delete(path + "/" + children().get(0), ConclaveClient.ANY_VERSION);
    assertThat(soon(holder.lost())).isEqualTo(Loss.ZNODE_DELETED);
    assertThat(holder.isHeld()).isFalse();
    holder.close();
    awaitNoWatches();
  }

  @Test
  @Tag("full")
  void disconnectedHolderIsSuspendedThenLosesTheLockByItsOwnClock() throws Exception {
    Relay relay = relay();
    ConclaveClient cutOff = clientBehind(relay);
    Held holder = soon(new Lock(cutOff, path).acquire());
    CompletableFuture<Held> next = new Lock(client(), path).acquire();
    awaitChildren(2);
    CompletableFuture<Long> nextAt = next.thenApply(held -> System.nanoTime());
    relay.refuse();
    await().atMost(Duration.ofMinutes(1)).until(() -> cutOff.state() == SessionState.SUSPENDED);
    assertThat(holder.isHeld()).isFalse();
    assertThat(holder.lost()).isNotDone();
    long certainUntil = System.nanoTime() + holder.certainFor().toNanos();
    assertThat(soon(nextAt)).isGreaterThanOrEqualTo(certainUntil);
    assertThat(soon(holder.lost())).isEqualTo(Loss.SESSION_LOST);
    assertThat(holder.certainFor()).isZero();
    assertThat(soon(next).token()).isGreaterThan(holder.token());
    soon(next).close();
    holder.close();
  }

  @Test
  void holderKeepsTheLockThroughALostConnection() throws Exception {
    Relay relay = relay();
    ConclaveClient cutOff = steadyBehind(relay);
    Held holder = soon(new Lock(cutOff, path).acquire());
    List<SessionState> states = new CopyOnWriteArrayList<>();
    cutOff.onSession(event -> states.add(event.state()));
    relay.cut();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            states.equals(
                List.of(SessionState.CONNECTED, SessionState.SUSPENDED, SessionState.CONNECTED)));
    assertThat(holder.isHeld()).isTrue();
    assertThat(holder.lost()).isNotDone();
    // The holder's watch on its own znode is set again.
    direct.delete(path + "/" + children().get(0), ConclaveClient.ANY_VERSION);
    assertThat(soon(holder.lost())).isEqualTo(Loss.ZNODE_DELETED);
  }

  @Test
  @Tag("full")
  void waiterWhoseSessionIsLostQueuesUpInTheNextOne() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    Relay relay = relay();
    CompletableFuture<Held> waiting = new Lock(clientBehind(relay), path).acquire();
    awaitChildren(2);
    relay.refuse();
    awaitChildren(1);
    relay.open();
    awaitChildren(2);
    holder.close();
    assertThat(soon(waiting).isHeld()).isTrue();
    soon(waiting).close();
    assertThat(children()).isEmpty();
  }

  @Test
  void releaseWithoutAConnectionCompletesAfterReconnecting() throws Exception {
    Relay relay = relay();
    Held holder = soon(new Lock(steadyBehind(relay), path).acquire());
    relay.refuse();
    CompletableFuture<Void> released = holder.release();
    assertThat(holder.isHeld()).isFalse();
    relay.open();
    soon(released);
    assertThat(children()).isEmpty();
    assertThat(holder.lost()).isNotDone();
  }

  @Test
  void repeatedCutsNeitherGrantTheLockTwiceNorLeaveZnodes() throws Exception {
    Relay relay = relay();
    ConclaveClient unlucky = steadyBehind(relay);
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      all.add(
          new Lock(unlucky, path)
              .acquire()
              .thenCompose(held -> {
                most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                inside.decrementAndGet();
                return held.release();
              }));
      if (i % 6 == 0) {
        relay.cut();
      }
    }
    soon(CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
    assertThat(most).hasValue(1);
    assertThat(children()).isEmpty();
    awaitNoWatches();
  }

  @Test
  void closedClientFailsItsAcquisitionsAndLosesItsLocks() throws Exception {
    ConclaveClient ending = client();
    Held holder = soon(new Lock(ending, path).acquire());
    CompletableFuture<Held> waiting = new Lock(ending, path).acquire();
    awaitChildren(2);
    ending.close();
    assertThat(soon(holder.lost())).isEqualTo(Loss.CLIENT_ENDED);
    assertThatThrownBy(() -> soon(waiting))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(SessionEndedException.class);
    assertThatThrownBy(() -> soon(new Lock(ending, path).tryAcquire(Duration.ofSeconds(1))))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(SessionEndedException.class);
    soon(holder.release());
  }

  @Test
  @Tag("full")
  void clientWithoutSessionRenewalFailsItsAcquisitions() throws Exception {
    Held holder = soon(new Lock(client(), path).acquire());
    Relay relay = relay();
    ConclaveClient once =
        keep(
            ConclaveClient.connect(relay.connectString(), options().withRenewSession(false))
                .join());
    CompletableFuture<Held> waiting = new Lock(once, path).acquire();
    awaitChildren(2);
    relay.refuse();
    assertThatThrownBy(() -> soon(waiting))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(SessionEndedException.class);
    holder.close();
  }

  /** If the result were dropped, the lock would stay held without an owner. */
  @Test
  void resultIsReturnedDespiteASimultaneousInterrupt() throws Exception {
    CompletableFuture<String> future =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            complete("item");
            return super.cancel(mayInterrupt);
          }
        };
    String result =
        direct.awaitInterruptibly(() -> {
          Thread.currentThread().interrupt();
          return future;
        });
    assertThat(result).isEqualTo("item");
    assertThat(Thread.interrupted()).isTrue();
  }

  /** Otherwise a loop that calls lost() would fill the heap. */
  @Test
  void lostAlwaysReturnsTheSameFutureThatCallersCannotComplete() throws Exception {
    Held held = soon(new Lock(client(), path).acquire());
    CompletableFuture<Loss> lost = held.lost();
    assertThat(held.lost()).isSameAs(lost);
    assertThat(lost.cancel(true)).isFalse();
    assertThat(lost.complete(Loss.SESSION_LOST)).isFalse();
    assertThatThrownBy(() -> soon(held.lost().orTimeout(1, TimeUnit.MILLISECONDS)))
        .hasCauseInstanceOf(TimeoutException.class);
    assertThat(lost).isNotDone();
    direct.delete(path + "/" + children().get(0), ConclaveClient.ANY_VERSION);
    assertThat(soon(lost)).isEqualTo(Loss.ZNODE_DELETED);
  }

  /** Such a call would deadlock the client. */
  @Test
  void blockingOnLostOnTheClientsThreadIsRefused() throws Exception {
    ConclaveClient client = client();
    Held held = soon(new Lock(client, path).acquire());
    List<CompletableFuture<?>> news =
        List.of(held.lost(), held.lost().copy(), held.lost().thenApply(why -> why));
    CompletableFuture<Void> tried =
        CompletableFuture.runAsync(
            () -> {
              for (CompletableFuture<?> each : news) {
                assertThatThrownBy(each::join).isInstanceOf(IllegalStateException.class);
                assertThatThrownBy(each::get).isInstanceOf(IllegalStateException.class);
                assertThatThrownBy(() -> each.get(1, TimeUnit.MINUTES))
                    .isInstanceOf(IllegalStateException.class);
              }
            },
            client.executor());
    soon(tried);
    direct.delete(path + "/" + children().get(0), ConclaveClient.ANY_VERSION);
    assertThat(soon(held.lost())).isEqualTo(Loss.ZNODE_DELETED);
    assertThat(CompletableFuture.supplyAsync(held.lost()::join, client.executor()).join())
        .isEqualTo(Loss.ZNODE_DELETED);
  }

  /** Sequence numbers overflow from 2147483647 to -2147483648. */
  @Test
  @Tag("full")
  void contendersStayInOrderAcrossSequenceNumberOverflow() throws Exception {
    direct.async().ensureContainer(path).join();
    String first = path + "/_c_a-lock-2147483647";
    direct.create(first, null, CreateMode.EPHEMERAL);
    CompletableFuture<Held> second = enter(client(), "_c_b-lock--2147483648");
    CompletableFuture<Held> third = enter(client(), "_c_c-lock--2147483647");
    awaitWatches(4);
    assertThat(second).isNotDone();
    direct.delete(first, ConclaveClient.ANY_VERSION);
    Held held = soon(second);
    assertThat(third).isNotDone();
    held.close();
    soon(third).close();
  }

  private CompletableFuture<Held> enter(ConclaveClient client, String name) {
    Created made = client.create(path + "/" + name, null, CreateMode.EPHEMERAL).join().orThrow();
    return CompletableFuture.supplyAsync(
            () ->
                new ContenderNode(
                        RecipeCalls.inOneSession(client),
                        ContenderQueue.inTurn(path, Contender.Kind.LOCK, null),
                        true)
                    .enter(CompletableFuture.completedFuture(made)),
            client.executor())
        .thenCompose(ContenderNode::granted);
  }

  /** The znode of the first attempt is deleted before the second attempt reads the children. */
  @Test
  void tryAcquireCanBeRepeatedInItsOwnCallback() throws Exception {
    ConclaveClient client = client();
    Lock lock = new Lock(client, path);
    String holder = path + "/_c_a-lock-0000000000";
    direct.ensurePath(path);
    direct.create(holder, null, CreateMode.EPHEMERAL);
    CompletableFuture<Optional<Held>> second =
        lock.tryAcquire(Duration.ZERO)
            .thenCompose(none -> {
              assertThat(none).isEmpty();
              client.delete(holder, ConclaveClient.ANY_VERSION);
              return lock.tryAcquire(Duration.ZERO);
            });
    assertThat(soon(second)).isPresent();
  }

  @Test
  void repeatedReleaseSparesTheNextAcquisitionOfTheSameClient() throws Exception {
    Lock lock = new Lock(client(), path);
    Held first = lock.lock();
    soon(first.release());
    Held next = lock.lock();
    soon(first.release());
    first.close();
    assertThat(next.isHeld()).isTrue();
    assertThat(children()).hasSize(1);
    next.close();
  }
}
