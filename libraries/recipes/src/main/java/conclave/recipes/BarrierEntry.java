package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.client.Watched;
import conclave.protocol.CreateMode;
import conclave.protocol.EventType;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A member of a double barrier in one session: its ephemeral znode, from its entry until it leaves.
 * Granted when the {@code ready} znode of its round, the mark, exists.
 *
 * <p>The transaction that creates the mark also writes the znodes of the members that it counts. A
 * member that gives up deletes its znode only if that is unwritten. So it either passes or isn't
 * counted.
 */
final class BarrierEntry implements Attempt<BarrierEntry> {
  private static final String MEMBER = "member";

  /** Keeps the transaction that creates the mark below a server's limit for requests. */
  private static final int MAX_WRITTEN_MEMBERS = 1_000;

  private final ConclaveClient session;
  private final String path;
  private final String ready;
  private final int members;
  private final boolean waits;

  /** The transaction that created this member's first znode, across all attempts; 0 before that. */
  private final AtomicLong firstZxid;

  private final CompletableFuture<BarrierEntry> passed = new CompletableFuture<>();
  private final CompletableFuture<Void> left;
  private final Watching itself = new Watching(this::failed);
  private final Watching mark = new Watching(this::failed);
  private @Nullable Created own;
  private long readyZxid;
  private boolean over;

  /** Whether this member gives up, unless it has been counted. */
  private boolean withdrawing;

  /** Whether the server has refused a withdrawal because the znode was written. */
  private boolean counted;

  /**
   * @param waits false to give up when members are missing
   */
  BarrierEntry(
      ConclaveClient client, String path, int members, boolean waits, AtomicLong firstZxid) {
    this.session = RecipeCalls.inOneSession(client);
    this.path = path;
    this.ready = Paths.child(path, DoubleBarrier.READY);
    this.members = members;
    this.waits = waits;
    this.firstZxid = firstZxid;
    this.left = client.newFuture();
  }

  BarrierEntry enter() {
    RecipeCalls.createBelow(
            session,
            path,
            () ->
                session.createGuarded(
                    Paths.child(path, MEMBER), null, CreateMode.EPHEMERAL, session.defaultAcl()))
        .whenComplete((made, failure) -> {
          if (made == null) {
            left.complete(null);
            failed(failure);
            return;
          }
          own = made;
          if (over) {
            RecipeCalls.remove(session, made.path(), left);
            return;
          }
          firstZxid.compareAndSet(0, made.stat().czxid());
          if (withdrawing) {
            deleteUnlessCounted(made);
          } else {
            watchItself(made);
            look(made);
          }
        });
    return this;
  }

  private void watchItself(Created mine) {
    itself.read(
        session,
        () -> session.getDataAndWatch(mine.path()),
        (Outcome<Watched<Node>> read) ->
            read.value()
                .ifPresentOrElse(
                    watched ->
                        itself.await(
                            watched,
                            event -> {
                              if (event.type() == EventType.NODE_DELETED) {
                                deleted();
                              } else {
                                watchItself(mine);
                              }
                            }),
                    this::deleted));
  }

  private void deleted() {
    failed(new SetbackException(Setback.ZNODE_DELETED));
  }

  /** Passes if this round's mark exists, and creates it if all members have entered. */
  private void look(Created mine) {
    mark.read(
        session,
        () -> session.existsAndWatch(ready),
        found -> {
          mark.await(found, event -> look(mine));
          long markZxid = found.value().map(Stat::czxid).orElse(0L);
          if (isSettled()) {
            return;
          }
          if (markZxid > firstZxid.get()) {
            passed(markZxid);
          } else if (markZxid != 0) {
            judgeMark(mine, markZxid);
          } else if (counted) {
            // Another program has written this member's znode, or deleted the mark.
            failed(new SetbackException(Setback.WOULD_WAIT));
          } else {
            countMembers(mine);
          }
        });
  }

  private void countMembers(Created mine) {
    mark.read(
        session,
        () -> RetriedReads.names(session, path),
        names -> {
          if (isSettled()) {
            return;
          }
          List<String> present = DoubleBarrier.membersOf(names);
          if (present.size() >= members) {
            then(RecipeCalls.untilAnswered(session, () -> makeMark(mine, present)), mine);
          } else if (!waits && !counted) {
            withdraw();
          }
        });
  }

  @Override
  public boolean withdraw() {
    if (isSettled()) {
      return false;
    }
    withdrawing = true;
    itself.close();
    Created mine = own;
    if (mine != null) {
      deleteUnlessCounted(mine);
    }
    return true;
  }

  private void deleteUnlessCounted(Created mine) {
    mark.read(
        session,
        () -> session.delete(mine.path(), 0),
        outcome -> {
          if (outcome.was(Refusal.BAD_VERSION)) {
            withdrawing = false;
            counted = true;
            look(mine);
          } else {
            over = true;
            mark.close();
            left.complete(null);
            failed(new SetbackException(Setback.WOULD_WAIT));
          }
        });
  }

  /** The state of a barrier whose mark is older than this member. */
  private record Round(Outcome<Node> barrier, Optional<Stat> mark, List<Stat> members) {
    /**
     * Whether the round continues. Members that entered after the creation of the mark have changed
     * their znode before they passed.
     */
    boolean isOn() {
      long markZxid = mark.map(Stat::czxid).orElse(0L);
      return members.stream().anyMatch(it -> it.czxid() < markZxid || it.version() > 0);
    }
  }

  /** Passes if the round of the mark has not ended. Otherwise a crash has left the mark behind. */
  private void judgeMark(Created mine, long markZxid) {
    mark.read(
        session,
        () ->
            session
                .getData(path)
                .thenCompose(barrier ->
                    session
                        .exists(ready)
                        .thenCombine(stats(), (found, all) -> new Round(barrier, found, all))),
        round -> {
          Node barrier = round.barrier().value().orElse(null);
          if (isSettled()) {
            return;
          }
          if (barrier == null || round.mark().map(Stat::czxid).orElse(0L) != markZxid) {
            look(mine);
          } else {
            change(mine, markZxid, barrier, round.isOn());
          }
        });
  }

  /** Joins the round or deletes its mark, unless another member has done so since the reads. */
  private void change(Created mine, long markZxid, Node barrier, boolean joins) {
    int any = ConclaveClient.ANY_VERSION;
    mark.read(
        session,
        () -> {
          Transaction change =
              session.transaction().setData(path, barrier.data(), barrier.stat().version());
          return (joins ? change.setData(mine.path(), null, any) : change.delete(ready, any))
              .commit();
        },
        outcome -> {
          boolean again = outcome.was(Refusal.BAD_VERSION) || outcome.was(Refusal.NO_NODE);
          if (isSettled()) {
            return;
          }
          if (joins && !again) {
            passed(markZxid);
          } else if (again || outcome.isCommitted()) {
            look(mine);
          } else {
            // There is no permission to write the barrier's znode.
            then(session.deleteSurely(ready, markZxid), mine);
          }
        });
  }

  /**
   * Creates the mark only if this member's znode exists, which means that its round has not ended.
   * Otherwise a repeated or delayed request would start the next round without the other members.
   */
  private CompletableFuture<Void> makeMark(Created mine, List<String> present) {
    if (isSettled()) {
      return CompletableFuture.completedFuture(null);
    }
    Transaction transaction =
        session
            .transaction()
            .setData(mine.path(), null, ConclaveClient.ANY_VERSION)
            .create(ready, null, CreateMode.PERSISTENT);
    int firstOther = transaction.size();
    present.stream()
        // Curator's members don't withdraw, and their znodes may have any ACL.
        .filter(name -> name.endsWith(MEMBER) && !name.equals(Paths.name(mine.path())))
        .limit(Math.min(members - 1, MAX_WRITTEN_MEMBERS))
        .forEach(
            name -> transaction.setData(Paths.child(path, name), null, ConclaveClient.ANY_VERSION));
    return transaction
        .commit()
        .thenAccept(outcome -> {
          if (!outcome.was(Refusal.NODE_EXISTS) && !outcome.was(Refusal.NO_NODE)) {
            outcome.orThrow();
          } else if (outcome instanceof TransactionOutcome.RolledBack refused
              && refused.index() >= firstOther) {
            // Another member has withdrawn.
            countMembers(mine);
          }
        });
  }

  private CompletableFuture<List<Stat>> stats() {
    return RetriedReads.children(session, path)
        .thenApply(all -> {
          all.remove(DoubleBarrier.READY);
          return all.values().stream().map(Node::stat).toList();
        });
  }

  /** Checks the barrier again after the change, unless the watch on the mark reports it. */
  private void then(CompletableFuture<?> change, Created mine) {
    change.whenComplete((done, failure) -> {
      if (failure != null) {
        failed(failure);
      } else if (!isSettled() && !mark.isWaiting()) {
        look(mine);
      }
    });
  }

  private void passed(long markZxid) {
    readyZxid = markZxid;
    itself.close();
    mark.close();
    passed.complete(this);
  }

  private void failed(@Nullable Throwable failure) {
    if (!passed.isDone()) {
      leave();
      passed.completeExceptionally(ConclaveException.causeOf(failure));
    }
  }

  /** Whether the mark is irrelevant to this member. */
  private boolean isSettled() {
    return over || withdrawing || passed.isDone();
  }

  /** The transaction that created this round's mark; 0 before this member has passed. */
  long readyZxid() {
    return readyZxid;
  }

  @Override
  public CompletableFuture<BarrierEntry> granted() {
    return passed;
  }

  @Override
  public CompletableFuture<Void> leave() {
    Created mine = own;
    if (!over) {
      over = true;
      itself.close();
      mark.close();
      if (mine != null) {
        RecipeCalls.remove(session, mine.path(), left);
      }
    }
    return left;
  }
}
