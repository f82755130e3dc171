package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.client.SessionState;
import conclave.harness.FrameRelay;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.testkit.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Barriers and double barriers. */
class BarrierTest extends RecipeTest {

  @Test
  void clientsWaitUntilTheBarrierIsRemoved() throws Exception {
    Barrier barrier = new Barrier(client(), path);
    soon(barrier.awaitRemoval());
    soon(barrier.raise());
    soon(barrier.raise());
    CompletableFuture<Void> waiting = new Barrier(client(), path).awaitRemoval();
    assertThat(soon(new Barrier(client(), path).awaitRemoval(Duration.ofMillis(200)))).isFalse();
    awaitWatches(1);
    // A change of the data doesn't end the wait.
    direct.setData(path, new byte[1], ConclaveClient.ANY_VERSION);
    awaitWatches(1);
    assertThat(waiting).isNotDone();
    soon(barrier.remove());
    soon(waiting);
    soon(barrier.remove());
    barrier.pass();
    awaitNoWatches();
  }

  @Test
  @Tag("full")
  void waitingContinuesInTheNextSessionAndCanBeCancelled() throws Exception {
    Barrier barrier = new Barrier(client(), path);
    soon(barrier.raise());
    Relay relay = relay();
    ConclaveClient cutOff = clientBehind(relay);
    CompletableFuture<Void> lost = new CompletableFuture<>();
    cutOff.onSession(event -> {
      if (event.state() == SessionState.LOST) {
        lost.complete(null);
      }
    });
    CompletableFuture<Void> waiting = new Barrier(cutOff, path).awaitRemoval();
    CompletableFuture<Void> cancelled = new Barrier(client(), path).awaitRemoval();
    awaitWatches(2);
    cancelled.cancel(false);
    awaitWatches(1);
    relay.refuse();
    soon(lost);
    relay.open();
    awaitWatches(1);
    assertThat(waiting).isNotDone();
    soon(barrier.remove());
    soon(waiting);
  }

  @Test
  void membersEnterTogetherAndLeaveTogether() throws Exception {
    List<DoubleBarrier> members = new ArrayList<>();
    List<CompletableFuture<Void>> entering = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      members.clear();
      entering.clear();
      for (int i = 0; i < 3; i++) {
        DoubleBarrier member = new DoubleBarrier(client(), path, 3);
        members.add(member);
        assertThat(entering).noneMatch(CompletableFuture::isDone);
        entering.add(member.enter());
        awaitChildren(i < 2 ? i + 1 : 4);
      }
      for (CompletableFuture<Void> entered : entering) {
        soon(entered);
      }
      CompletableFuture<Void> first = members.get(0).leave();
      CompletableFuture<Boolean> second = members.get(1).leave(Duration.ofMillis(200));
      assertThat(soon(second)).isFalse();
      assertThat(first).isNotDone();
      soon(members.get(2).leave());
      soon(first);
      assertThat(children()).isEmpty();
    }
    awaitNoWatches();
  }

  @Test
  @Tag("full")
  void twoMembersPassManyRounds() throws Exception {
    List<CompletableFuture<Void>> members = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      DoubleBarrier member = new DoubleBarrier(client(), path, 2);
      CompletableFuture<Void> rounds = CompletableFuture.completedFuture(null);
      for (int round = 0; round < 200; round++) {
        rounds = rounds.thenCompose(left -> member.enter()).thenCompose(in -> member.leave());
      }
      members.add(rounds);
    }
    soon(CompletableFuture.allOf(members.get(0), members.get(1)));
    assertThat(children()).isEmpty();
  }

  @Test
  void cancelledEntryLeavesNoZnodesOrWatches() throws Exception {
    DoubleBarrier alone = new DoubleBarrier(client(), path, 2);
    assertThat(soon(alone.enter(Duration.ofMillis(200)))).isFalse();
    awaitChildren(0);
    CompletableFuture<Void> entering = alone.enter();
    awaitChildren(1);
    entering.orTimeout(1, TimeUnit.MILLISECONDS);
    awaitChildren(0);
    awaitNoWatches();
  }

  @Test
  @Tag("full")
  void memberEntersAgainAfterItLosesItsSessionOrZnode() throws Exception {
    Relay relay = relay();
    DoubleBarrier cutOff = new DoubleBarrier(clientBehind(relay), path, 2);
    CompletableFuture<Void> entering = cutOff.enter();
    awaitChildren(1);
    String first = children().get(0);
    direct.delete(path + "/" + first, ConclaveClient.ANY_VERSION);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> children().size() == 1 && !children().contains(first));
    relay.refuse();
    awaitChildren(0);
    relay.open();
    awaitChildren(1);
    DoubleBarrier other = new DoubleBarrier(client(), path, 2);
    soon(other.enter());
    soon(entering);
    CompletableFuture<Void> left = other.leave();
    // The remaining member doesn't wait for a member whose session has expired.
    relay.refuse();
    soon(left);
  }

  @Test
  void readyZnodeOfACrashedRoundIsDeleted() throws Exception {
    direct.create(path, null, CreateMode.PERSISTENT);
    direct.create(path + "/ready", null, CreateMode.PERSISTENT);
    DoubleBarrier one = new DoubleBarrier(client(), path, 2);
    CompletableFuture<Void> entering = one.enter();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> children().size() == 1 && !children().contains("ready"));
    assertThat(entering).isNotDone();
    DoubleBarrier other = new DoubleBarrier(client(), path, 2);
    soon(other.enter());
    soon(entering);
    // More members than the required number may enter.
    DoubleBarrier surplus = new DoubleBarrier(client(), path, 2);
    soon(surplus.enter());
    CompletableFuture<Void> left = one.leave();
    soon(CompletableFuture.allOf(left, other.leave(), surplus.leave()));
    assertThat(children()).isEmpty();
  }

  /** The server has deleted the old ready znode, but the member hasn't received the reply. */
  @Test
  @Tag("full")
  void repeatedDeletionOfAnOldReadyZnodeSparesTheNewOne() throws Exception {
    direct.create(path, null, CreateMode.PERSISTENT);
    direct.create(path + "/ready", null, CreateMode.PERSISTENT);
    Relay relay = relay();
    DoubleBarrier one = new DoubleBarrier(steadyBehind(relay), path, 2);
    relay.lag(Duration.ofSeconds(1));
    CompletableFuture<Void> entering = one.enter();
    await().atMost(Duration.ofMinutes(1)).until(() -> !children().contains("ready"));
    relay.stall();
    DoubleBarrier other = new DoubleBarrier(client(), path, 2);
    soon(other.enter());
    CompletableFuture<Void> left = other.leave();
    awaitChildren(2);
    relay.cut();
    relay.lag(Duration.ZERO);
    relay.open();
    soon(entering);
    soon(one.leave());
    soon(left);
    assertThat(children()).isEmpty();
  }

  /** The server has removed the barrier, but the client hasn't received the reply. */
  @Test
  @Tag("full")
  void repeatedRemovalSparesABarrierRaisedAfterTheFirst() throws Exception {
    Barrier barrier = new Barrier(client(), path);
    soon(barrier.raise());
    Relay relay = relay();
    ConclaveClient unsure = steadyBehind(relay);
    soon(unsure.sync("/"));
    relay.lag(Duration.ofSeconds(1));
    CompletableFuture<Void> removed = new Barrier(unsure, path).remove();
    await().atMost(Duration.ofMinutes(1)).until(() -> direct.exists(path).isEmpty());
    relay.stall();
    soon(barrier.raise());
    relay.cut();
    relay.lag(Duration.ZERO);
    relay.open();
    soon(removed);
    assertThat(direct.exists(path)).isPresent();
  }

  /** The server has raised the barrier, but the client hasn't received the reply. */
  @Test
  void repeatedRaiseDoesNotRestoreARemovedBarrier() throws Exception {
    try (FrameRelay network = new FrameRelay(RecipeTest::port);
        ConclaveClient unsure = Cuts.client(network.connectString(), SESSION_MS)) {
      Barrier barrier = new Barrier(unsure, path);
      soon(barrier.raise());
      soon(barrier.remove());
      network.cutAtNext(OpCode.MULTI, FrameRelay.Where.BEFORE_THE_CLIENT, true);
      CompletableFuture<Void> raised = barrier.raise();
      await().atMost(Duration.ofMinutes(1)).until(() -> direct.exists(path).isPresent());
      soon(new Barrier(client(), path).remove());
      network.open();
      soon(raised);
      assertThat(direct.exists(path)).isEmpty();
    }
  }

  /** A fast member has entered the next round before a slow member reads the list of members. */
  @Test
  @Tag("full")
  void nextRoundDoesNotDelayMembersOfThePreviousOne() throws Exception {
    Relay relay = relay();
    DoubleBarrier slow = new DoubleBarrier(steadyBehind(relay), path, 2);
    DoubleBarrier fast = new DoubleBarrier(client(), path, 2);
    soon(CompletableFuture.allOf(slow.enter(), fast.enter()));
    relay.lag(Duration.ofMillis(300));
    CompletableFuture<Void> next = fast.leave().thenCompose(done -> fast.enter());
    soon(slow.leave());
    assertThat(next).isNotDone();
    soon(slow.enter());
    soon(next);
    soon(CompletableFuture.allOf(slow.leave(), fast.leave()));
  }

  /** The member pauses after it has seen that all other members have left. */
  @Test
  void memberThatPausesWhileLeavingSparesTheNextRoundsReadyZnode() throws Exception {
    try (FrameRelay network = new FrameRelay(RecipeTest::port);
        FrameRelay fastNetwork = new FrameRelay(RecipeTest::port);
        ConclaveClient behind = Cuts.client(network.connectString(), SESSION_MS);
        ConclaveClient ahead = Cuts.client(fastNetwork.connectString(), SESSION_MS)) {
      DoubleBarrier slow = new DoubleBarrier(behind, path, 2);
      DoubleBarrier fast = new DoubleBarrier(ahead, path, 2);
      DoubleBarrier next = new DoubleBarrier(client(), path, 2);
      soon(CompletableFuture.allOf(slow.enter(), fast.enter()));
      CompletableFuture<Void> left = fast.leave();
      awaitChildren(2);
      CompletableFuture<Void> paused = new CompletableFuture<>();
      // Otherwise the fast member could end the round before the slow one has seen it.
      fastNetwork.beforeEach(op -> {
        if (op == OpCode.MULTI) {
          paused.join();
        }
      });
      network.beforeEach(op -> {
        boolean deletes = op == OpCode.DELETE || op == OpCode.MULTI;
        if (deletes && children().size() < 2 && paused.complete(null)) {
          left.join();
          CompletableFuture.allOf(fast.enter(), next.enter()).join();
        }
      });
      soon(slow.leave());
      assertThat(paused).isDone();
      assertThat(children()).hasSize(3).contains("ready");
    }
  }

  /** Only members that entered after the creation of the round's ready znode are still there. */
  @Test
  void surplusMemberKeepsTheRoundOpenForALateMember() throws Exception {
    DoubleBarrier one = new DoubleBarrier(client(), path, 2);
    DoubleBarrier other = new DoubleBarrier(client(), path, 2);
    DoubleBarrier surplus = new DoubleBarrier(client(), path, 2);
    DoubleBarrier late = new DoubleBarrier(client(), path, 2);
    soon(CompletableFuture.allOf(one.enter(), other.enter()));
    soon(surplus.enter());
    CompletableFuture<Void> left = one.leave();
    CompletableFuture<Void> otherLeft = other.leave();
    awaitChildren(2);
    soon(late.enter());
    assertThat(left).isNotDone();
    soon(CompletableFuture.allOf(left, otherLeft, surplus.leave(), late.leave()));
    assertThat(children()).isEmpty();
  }

  @Test
  void leavingDeletesAllEntriesOfTheMember() throws Exception {
    DoubleBarrier barrier = new DoubleBarrier(client(), path, 2);
    soon(CompletableFuture.allOf(barrier.enter(), barrier.enter()));
    soon(barrier.leave());
    assertThat(children()).isEmpty();
  }
}
