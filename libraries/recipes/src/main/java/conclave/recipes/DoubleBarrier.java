package conclave.recipes;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Watched;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A barrier that a fixed number of members enter together and leave together. Entering completes
 * when all have entered, leaving when all have begun to leave. Another round may follow at the same
 * path. An object of this class is one member. Compatible with Curator's {@code
 * DistributedDoubleBarrier}.
 *
 * <p><b>Guarantee.</b> Entering completes if that number of members was present at the same moment.
 * A member counts until its session expires. If its session is lost while it enters, it enters
 * again in the next one. If its session is lost later, it counts as having left. So a dead member
 * delays the remaining members by at most one session timeout. There is no fencing token.
 *
 * <p>More members than required may enter. If a round ends in a crash, the first member of the next
 * round deletes its {@code ready} znode; a Curator client takes that znode for its own round, and
 * passes immediately. Thread-safe.
 *
 * <p>A member whose {@code enter(Duration)} returns false was counted for no round, with these
 * exceptions: the server's answer doesn't come, the call is cancelled, the member gives up just
 * when Curator's member enters last, or the barrier has more than 1,000 members.
 *
 * <p>Curator's {@code DistributedDoubleBarrier} can be a member, with a new object for each round.
 * Its {@code leave} waits for the next round's members, and can return before the other members
 * have begun to leave. So use another path for each round, or begin a round only after every {@code
 * leave} has returned.
 */
public final class DoubleBarrier {
  static final String READY = "ready";

  private final ConclaveClient client;
  private final String path;
  private final int members;

  /** The entries that {@link #leave} deletes; guarded by this object. */
  private final List<AttemptLoop<BarrierEntry, ?>> entered = new ArrayList<>();

  /**
   * @param members the number of members that have to enter
   */
  public DoubleBarrier(ConclaveClient client, String path, int members) {
    if (members <= 0) {
      throw new IllegalArgumentException("members=" + members + ", but must be at least 1");
    }
    this.client = client;
    this.path = path;
    this.members = members;
  }

  /**
   * Enters; completes when all members have entered. Cancelling the future withdraws this member.
   */
  public CompletableFuture<Void> enter() {
    return enter(AttemptLoop.start(client, attempts(true), passed -> null));
  }

  /**
   * Enters, and waits at most {@code within} for the other members. After a timeout, withdraws this
   * member and returns false; or true, if the last member has entered and counted it meanwhile. The
   * server decides that, so the call may take up to two seconds longer. Without an answer it
   * returns false, and the member counts until its znode is deleted.
   */
  public CompletableFuture<Boolean> enter(Duration within) {
    return enter(
        AttemptLoop.startWithin(
            client, attempts(!RecipeCalls.isZero(within)), passed -> true, false, within));
  }

  private Supplier<BarrierEntry> attempts(boolean waits) {
    AtomicLong firstZxid = new AtomicLong();
    return () -> new BarrierEntry(client, path, members, waits, firstZxid).enter();
  }

  private synchronized <T> CompletableFuture<T> enter(AttemptLoop<BarrierEntry, T> next) {
    entered.removeIf(AttemptLoop::hasFailed);
    entered.add(next);
    return next.call();
  }

  /** Leaves; completes when all members have begun to leave. */
  public CompletableFuture<Void> leave() {
    Entries own = takeBack();
    return AttemptLoop.start(client, () -> new Leaving(own, true).begin(), left -> (Void) null)
        .call();
  }

  /** Leaves, and waits at most {@code within} for the other members; false after a timeout. */
  public CompletableFuture<Boolean> leave(Duration within) {
    Entries own = takeBack();
    boolean waits = !RecipeCalls.isZero(within);
    return AttemptLoop.startWithin(
            client, () -> new Leaving(own, waits).begin(), left -> true, false, within)
        .call();
  }

  /**
   * Entries of this member that are being deleted.
   *
   * @param gone completes when their znodes are deleted
   */
  private record Entries(List<AttemptLoop<BarrierEntry, ?>> all, CompletableFuture<Void> gone) {
    /**
     * The transaction that created the {@code ready} znode of the latest round that this member has
     * passed, or 0.
     */
    long round() {
      return all.stream()
          .map(AttemptLoop::granted)
          .filter(Objects::nonNull)
          .mapToLong(BarrierEntry::readyZxid)
          .max()
          .orElse(0);
    }
  }

  /**
   * Starts to delete this member's entries. Doesn't wait for a connection, because the deletion may
   * outlive the call's time limit.
   */
  private synchronized Entries takeBack() {
    if (entered.isEmpty()) {
      throw new IllegalStateException("leave() was called without enter()");
    }
    List<AttemptLoop<BarrierEntry, ?>> all = List.copyOf(entered);
    entered.clear();
    return new Entries(
        all,
        RecipeCalls.giveBack(
            client,
            () ->
                CompletableFuture.allOf(
                    all.stream().map(AttemptLoop::leave).toArray(CompletableFuture<?>[]::new))));
  }

  static List<String> membersOf(List<String> children) {
    return children.stream().filter(child -> !child.equals(READY)).toList();
  }

  /**
   * Deletes the {@code ready} znode of one round, and never that of a later one. A server can't
   * compare the creation in the same step. So each deletion also writes the barrier's own znode,
   * and is refused if another deletion has written it since the comparison.
   */
  private static CompletableFuture<Void> removeMark(
      ConclaveClient session, String path, long markZxid) {
    String mark = Paths.child(path, READY);
    return session
        .getData(path)
        .thenCombine(
            session.exists(mark),
            (barrier, found) ->
                barrier.value().filter(it -> found.filter(s -> s.czxid() == markZxid).isPresent()))
        .thenCompose(barrier ->
            barrier.isEmpty()
                ? CompletableFuture.<Void>completedFuture(null)
                : session
                    .transaction()
                    .setData(path, barrier.get().data(), barrier.get().stat().version())
                    .delete(mark, ConclaveClient.ANY_VERSION)
                    .commit()
                    .thenCompose(outcome ->
                        outcome.isCommitted() || outcome.was(Refusal.BAD_VERSION)
                            ? removeMark(session, path, markZxid)
                            // There is no permission to write the barrier's znode.
                            : session.deleteSurely(mark, markZxid)));
  }

  /** Leaves and blocks until all members have begun to leave. */
  public void awaitLeft() throws InterruptedException {
    client.blocking().awaitInterruptibly(this::leave);
  }

  /** Enters and blocks until all members have entered. An interrupt withdraws this member. */
  public void awaitEntered() throws InterruptedException {
    client.blocking().awaitInterruptibly(this::enter);
  }

  /**
   * Waits in one session for the end of a round that this member has left: either no member is
   * left, or the round's {@code ready} znode is deleted. Members of the next round don't count.
   */
  private final class Leaving implements Attempt<Boolean> {
    private final ConclaveClient session = RecipeCalls.inOneSession(client);
    private final Entries own;
    private final boolean waits;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final Watching mark = new Watching(this::failed);
    private final Watching member = new Watching(this::failed);

    Leaving(Entries own, boolean waits) {
      this.own = own;
      this.waits = waits;
    }

    Leaving begin() {
      own.gone()
          .whenComplete((gone, failure) -> {
            if (failure != null) {
              failed(failure);
            } else if (own.round() == 0) {
              ended.complete(true);
            } else {
              look(own.round());
            }
          });
      return this;
    }

    private void look(long round) {
      String path = Paths.child(DoubleBarrier.this.path, READY);
      mark.read(
          session,
          () -> session.getDataAndWatch(path),
          read -> {
            Watched<Node> found = read.value().orElse(null);
            if (found != null) {
              mark.await(found, event -> look(round));
            }
            if (found == null || found.value().stat().czxid() != round) {
              end();
            } else {
              countMembers(round);
            }
          });
    }

    private void countMembers(long round) {
      mark.read(
          session,
          () -> session.getChildren(path),
          read -> {
            List<String> there = membersOf(read.value().map(Children::names).orElse(List.of()));
            if (there.isEmpty()) {
              RecipeCalls.untilAnswered(session, () -> removeMark(session, path, round))
                  .whenComplete((removed, failure) -> {
                    if (failure == null) {
                      end();
                    } else {
                      failed(failure);
                    }
                  });
            } else if (waits) {
              awaitEndOf(Collections.min(there), round);
            } else {
              failed(new SetbackException(Setback.WOULD_WAIT));
            }
          });
    }

    private void awaitEndOf(String name, long round) {
      member.read(
          session,
          () -> session.getDataAndWatch(Paths.child(path, name)),
          read ->
              read.value()
                  .ifPresentOrElse(
                      found -> member.await(found, event -> look(round)), () -> look(round)));
    }

    private void end() {
      leave();
      ended.complete(true);
    }

    private void failed(@Nullable Throwable failure) {
      leave();
      ended.completeExceptionally(ConclaveException.causeOf(failure));
    }

    @Override
    public CompletableFuture<Boolean> granted() {
      return ended;
    }

    @Override
    public CompletableFuture<Void> leave() {
      mark.close();
      member.close();
      return CompletableFuture.completedFuture(null);
    }
  }
}
