package conclave.recipes;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Registration;
import conclave.client.SessionEndedException;
import conclave.client.SessionEvent;
import conclave.client.SessionState;
import conclave.client.WatchEvent;
import conclave.client.Watched;
import conclave.protocol.EventType;
import conclave.protocol.Paths;
import conclave.recipes.ContenderQueue.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A contender's place in a queue, in one session: from the creation of its znode to the deletion.
 * Once granted, it is the {@link Held} of its owner.
 *
 * <p>It watches at most two znodes: its own, to notice when another client deletes it, and the one
 * that it waits for. It watches both by reading their data, since {@code exists} would leave a
 * watch if there is no znode. It watches its own only after a while, since that costs as much as a
 * short lock. A waiting contender can delay that longer: when its turn comes it notices the
 * deletion anyway, and has lost only its place. Confined to the client's thread, except for the
 * methods of {@link Held}.
 */
final class ContenderNode implements Attempt<Held>, Held {
  private static final Logger LOG = LoggerFactory.getLogger(ContenderNode.class);
  private static final Duration HOLDER_WATCHES_ITSELF_AFTER = Duration.ofMillis(250);
  private static final Duration WAITER_WATCHES_ITSELF_AFTER = Duration.ofSeconds(2);

  private final ConclaveClient client;
  private final ContenderQueue queue;
  private final boolean waits;
  private final CompletableFuture<Held> granted = new CompletableFuture<>();
  private final ReadOnlyFuture<Loss> lost;
  private final CompletableFuture<Void> left;
  private final Watching itself = new Watching(this::failed);
  private final Watching predecessor = new Watching(this::failed);

  private volatile @Nullable Created node;
  private volatile long token;
  private long sessionId;
  private @Nullable Registration session;
  private @Nullable Registration alarm;
  private @Nullable Registration untilWatched;

  /** Whether it watches its own znode, or has requested that watch. */
  private boolean watchesItself;

  /** Whether it has left or is leaving, or its znode is deleted. */
  private volatile boolean finished;

  /** Set by the thread that releases it; {@link #finished} follows on the client's thread. */
  private volatile boolean released;

  /**
   * @param client bound to its session
   * @param waits false to give up instead of waiting
   */
  ContenderNode(ConclaveClient client, ContenderQueue queue, boolean waits) {
    this.client = client;
    this.queue = queue;
    this.waits = waits;
    this.left = client.newFuture();
    this.lost = new ReadOnlyFuture<>(client);
    ReadOnlyFuture.atOnce(lost, this::logLoss);
  }

  /** Queues up and waits for its turn. */
  static ContenderNode enter(ConclaveClient client, ContenderQueue queue) {
    return new ContenderNode(client, queue, true).enter();
  }

  ContenderNode enter() {
    CompletableFuture<Created> creation = queue.add(client);
    // Sent together with the creation, to save a round trip.
    return enter(creation, client.getChildren(queue.path()));
  }

  /** Enters with a znode that is created in another way. */
  ContenderNode enter(CompletableFuture<Created> creation) {
    return enter(creation, CompletableFuture.completedFuture(null));
  }

  private ContenderNode enter(
      CompletableFuture<Created> creation,
      CompletableFuture<? extends @Nullable Outcome<Children>> firstListing) {
    creation.whenComplete((made, failure) -> {
      if (made == null) {
        failed(failure);
        return;
      }
      node = made;
      token = token == 0 ? made.stat().czxid() : token;
      if (finished) {
        RecipeCalls.remove(client, made.path(), left);
        return;
      }
      sessionId = client.sessionId();
      firstListing.whenComplete((children, problem) -> {
        // The list may be from before the creation, which had to be repeated.
        Verdict verdict = children == null ? null : judge(made, children);
        if (verdict == null) {
          checkTurn(made);
        } else {
          act(made, verdict);
        }
      });
    });
    return this;
  }

  /** Replaces another contender, whose fencing token it keeps. */
  ContenderNode withToken(long continued) {
    token = continued;
    return this;
  }

  /** Returns the next step of the contender; null when it is not among the children. */
  private @Nullable Verdict judge(Created own, Outcome<Children> children) {
    return queue.judge(
        Paths.name(own.path()), children.value().map(Children::names).orElse(List.of()));
  }

  /** Reads the queue and checks whether it is this contender's turn. */
  private void checkTurn(Created own) {
    predecessor.read(
        client, () -> client.getChildren(queue.path()), children -> act(own, judge(own, children)));
  }

  private void act(Created own, @Nullable Verdict verdict) {
    if (finished) {
      return;
    }
    if (verdict == null) {
      deleted();
    } else if (verdict instanceof Verdict.Go) {
      grant(own);
    } else if (!waits) {
      failed(new SetbackException(Setback.WOULD_WAIT));
    } else if (verdict instanceof Verdict.Behind behind) {
      String path = Paths.child(queue.path(), behind.contender());
      predecessor.read(
          client,
          () -> client.getDataAndWatch(path),
          read ->
              read.value()
                  .ifPresentOrElse(
                      watched -> await(own, watched),
                      // That znode was deleted after the children were read.
                      () -> checkTurn(own)));
    } else {
      predecessor.read(
          client,
          () -> client.getChildrenAndWatch(queue.path()),
          read -> awaitAnyChange(own, read));
    }
  }

  private void awaitAnyChange(Created own, Outcome<Watched<Children>> read) {
    Verdict verdict = judge(own, read.map(Watched::value));
    if (finished || verdict instanceof Verdict.AnyChange) {
      read.value().ifPresent(watched -> await(own, watched));
    } else {
      read.value().ifPresent(watched -> watched.event().cancel(false));
      act(own, verdict);
    }
  }

  private void await(Created own, Watched<?> watched) {
    predecessor.await(watched, event -> checkTurn(own));
    if (!finished && !watchesItself && untilWatched == null) {
      untilWatched = client.schedule(() -> watchItself(own), WAITER_WATCHES_ITSELF_AFTER);
    }
  }

  private void grant(Created own) {
    if (RecipeCalls.hasLostItsSession(client)) {
      // This request fails when the client's thread learns of the loss.
      checkTurn(own);
      return;
    }
    RecipeCalls.close(untilWatched);
    // First, since a callback of the grant may block this thread.
    alarm = client.onSessionEndAtOnce(this::sessionEnded);
    if (!granted.complete(this)) {
      leave();
      return;
    }
    if (finished) {
      // The owner has released the lock immediately.
      return;
    }
    session = client.onSession(event -> sessionChanged(own, event));
    if (!watchesItself) {
      untilWatched = client.schedule(() -> watchItself(own), HOLDER_WATCHES_ITSELF_AFTER);
    }
  }

  /** Runs on the network thread, so that a blocked callback doesn't hide the loss. */
  private void sessionEnded(SessionState how) {
    if (!hasEnded()) {
      Loss why = lossBy(how);
      lost.giveAhead(why);
      client.executor().execute(() -> lost.give(why));
    }
  }

  private static Loss lossBy(SessionState how) {
    return how == SessionState.LOST ? Loss.SESSION_LOST : Loss.CLIENT_ENDED;
  }

  private void logLoss(Loss why) {
    // The owner has closed the client, or the client has logged that it has ended.
    if (why != Loss.CLIENT_ENDED && !granted.isCompletedExceptionally()) {
      LOG.warn(
          "Lost the lock, lease or leadership at {} with token {}: {}",
          queue.path(),
          token,
          why == Loss.SESSION_LOST
              ? "the session is lost"
              : "another client has deleted its znode");
    }
  }

  /** The first event has the current state, and may come when the next session has begun. */
  private void sessionChanged(Created own, SessionEvent event) {
    boolean ended =
        switch (event.state()) {
          case LOST, AUTH_FAILED, CLOSED -> true;
          case CONNECTED, CONNECTED_READ_ONLY, SUSPENDED -> false;
        };
    if (!finished && (ended || event.sessionId() != sessionId)) {
      // This request fails with the reason why the session has ended.
      watchItself(own);
    }
  }

  private void watchItself(Created own) {
    watchesItself = true;
    itself.read(
        client,
        () -> client.getDataAndWatch(own.path()),
        (Outcome<Watched<Node>> read) ->
            read.value()
                .ifPresentOrElse(
                    watched -> itself.await(watched, event -> itselfChanged(own, event)),
                    this::deleted));
  }

  private void itselfChanged(Created own, WatchEvent event) {
    if (event.type() == EventType.NODE_DELETED) {
      deleted();
    } else {
      watchItself(own);
    }
  }

  private void deleted() {
    if (finished) {
      return;
    }
    end();
    left.complete(null);
    if (!granted.completeExceptionally(new SetbackException(Setback.ZNODE_DELETED))) {
      // When the owner closes the client, the session's znodes are deleted before the session ends.
      lost.give(client.isEnded() ? Loss.CLIENT_ENDED : Loss.ZNODE_DELETED);
    }
  }

  private void failed(@Nullable Throwable failure) {
    Throwable cause = ConclaveException.causeOf(failure);
    if (!(cause instanceof SessionEndedException ended)) {
      // A holder without permission to read its own znode still holds it.
      if (!granted.isDone()) {
        // First, so that the caller's next attempt doesn't find this one in the queue.
        leave();
        granted.completeExceptionally(cause);
      }
      if (node == null) {
        left.complete(null);
      }
      return;
    }
    boolean known = finished;
    end();
    left.complete(null);
    if (!granted.completeExceptionally(ended) && !known) {
      lost.give(lossBy(ended.state()));
    }
  }

  /** Removes all watches. */
  private void end() {
    finished = true;
    RecipeCalls.close(alarm);
    RecipeCalls.close(session);
    RecipeCalls.close(untilWatched);
    itself.close();
    predecessor.close();
  }

  ConclaveClient client() {
    return client;
  }

  boolean isIn(String path) {
    return queue.path().equals(path);
  }

  String znode() {
    Created own = node;
    if (own == null) {
      throw new IllegalStateException("there is no znode yet");
    }
    return Paths.name(own.path());
  }

  boolean hasEnded() {
    return finished || released;
  }

  @Override
  public CompletableFuture<Held> granted() {
    return granted;
  }

  @Override
  public CompletableFuture<Void> leave() {
    Created own = node;
    if (!finished) {
      end();
      if (own != null) {
        // Otherwise the creation is in flight, and its answer leads to the deletion.
        RecipeCalls.remove(client, own.path(), left);
      }
    }
    return left;
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public boolean isHeld() {
    return !hasEnded()
        && client.currentState() == SessionState.CONNECTED
        && !client.certainFor().isZero();
  }

  @Override
  public Duration certainFor() {
    return hasEnded() ? Duration.ZERO : client.certainFor();
  }

  @Override
  public CompletableFuture<Loss> lost() {
    return lost;
  }

  @Override
  public CompletableFuture<Void> verify() {
    if (hasEnded()) {
      return CompletableFuture.completedFuture(null);
    }
    return client
        .exists(Paths.child(queue.path(), znode()))
        .thenAcceptAsync(
            stat -> {
              if (stat.isEmpty()) {
                deleted();
              }
            },
            client.executor());
  }

  /** Reports a loss to work that the owner abandons. The owner must release it afterwards. */
  void abandon() {
    if (!hasEnded()) {
      released = true;
      lost.give(Loss.CLIENT_ENDED);
    }
  }

  @Override
  public CompletableFuture<Void> release() {
    released = true;
    return RecipeCalls.giveBack(client, this::leave);
  }

  @Override
  public void close() {
    RecipeCalls.awaitElsewhere(client, release());
  }
}
