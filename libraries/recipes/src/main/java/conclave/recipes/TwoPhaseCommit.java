package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.UserCode;
import conclave.client.WatchEvent;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A change that either all participants commit or none.
 *
 * <p><b>Guarantee.</b> All participants see the same decision, even if processes, connections or
 * sessions are lost. The decision is a znode, and a commit is created in one transaction that
 * checks that every participant has voted yes. Votes and decisions never change. A participant that
 * has voted yes is called with the decision repeatedly until it succeeds, if necessary after a
 * restart. So it must remember what it has prepared, and {@code commit} and {@code abort} must be
 * idempotent. It may also be asked to prepare twice, and to abort what it never prepared.
 *
 * <p>When the coordinator's session ends without a decision, any participant decides, or {@link
 * #recover} does: to commit if all have voted yes, otherwise to abort. A participant that doesn't
 * vote in time causes an abort. If it doesn't return after its yes, the znodes of its proposals
 * stay, and no other participant waits for it.
 *
 * <p><b>Layout.</b> A znode for each proposal, with its data. Below it {@code participants} (a name
 * a line), {@code votes/NAME} ({@code yes} or {@code no}), {@code decision} ({@code commit} or
 * {@code abort}, and a reason in the second line), {@code done/NAME}, and the ephemeral {@code
 * coordinator}. When all have finished, the coordinator deletes the proposal. If the coordinator's
 * client was closed before, the decision stays for an hour. Thread-safe. Futures complete, and
 * participants are called, on the client's thread.
 */
public final class TwoPhaseCommit {
  private static final Logger LOG = LoggerFactory.getLogger(TwoPhaseCommit.class);
  static final Duration REMEMBERED = Duration.ofHours(1);
  private static final Duration LOOK_AFTER = Duration.ofHours(1);

  /** A participant. Must not block. */
  public interface Participant {
    /** Prepares the change, and answers whether it can be committed. A failure counts as no. */
    CompletionStage<Boolean> prepare(String id, byte[] proposal);

    /** Commits the change. Called again after a pause if it fails. */
    CompletionStage<?> commit(String id, byte[] proposal);

    /** Reverts the preparation. Called again after a pause if it fails. */
    CompletionStage<?> abort(String id, byte[] proposal);
  }

  /**
   * The decision on a proposal.
   *
   * @param id the proposal's znode
   * @param reason why it was aborted; empty for a commit
   */
  public record Decision(String id, boolean isCommitted, String reason) {}

  private final ConclaveClient client;
  private final String path;

  public TwoPhaseCommit(ConclaveClient client, String path) {
    this.client = client;
    this.path = path;
  }

  /**
   * Proposes a change, as its coordinator.
   *
   * @param participants the participants that must vote yes
   * @param within the time for their votes; the call itself also needs the servers' answers
   * @return the decision, which participants may not have carried out yet. If the future fails
   *     because the client is closed or no server has answered for half an hour, the participants
   *     decide.
   */
  public CompletableFuture<Decision> propose(
      byte[] proposal, Set<String> participants, Duration within) {
    if (participants.isEmpty()) {
      throw new IllegalArgumentException("there are no participants");
    }
    participants.forEach(TwoPhaseCommit::checkName);
    Proposal mine = proposal(client.runtime().newUuid().toString());
    forgetOld();
    return mine.begin(proposal, new TreeSet<>(participants))
        .thenCompose(begun -> awaitVotes(mine, client.runtime().nanoTime() + within.toNanos()))
        .thenCompose(
            decision ->
                RecipeCalls.untilAnswered(
                        client, () -> client.deleteSurely(mine.path(Proposal.COORDINATOR)))
                    .thenCompose(gone -> mine.cleanUp())
                    .handle(
                        (cleaned, failure) -> {
                          mine.deleteWhenFinished();
                          return decision;
                        }))
        // Cancelling the future doesn't stop the deletion of the znodes.
        .copy();
  }

  /**
   * Takes part in all later proposals, and in unfinished earlier ones. Only one process at a time
   * may use the name.
   */
  public Registration participate(String name, Participant participant) {
    checkName(name);
    Participation participation = new Participation(name, participant);
    client.executor().execute(participation::follow);
    return participation::stop;
  }

  /** Decides all proposals without a coordinator and a decision, and returns the decisions. */
  public CompletableFuture<List<Decision>> recover() {
    return RetriedReads.names(client, path)
        .thenCompose(
            ids -> {
              List<CompletableFuture<Optional<Decision>>> all =
                  ids.stream().map(id -> decideIfAbandoned(proposal(id))).toList();
              return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                  .thenApply(
                      done ->
                          all.stream()
                              .map(CompletableFuture::join)
                              .flatMap(Optional::stream)
                              .toList());
            });
  }

  private static CompletableFuture<Optional<Decision>> decideIfAbandoned(Proposal proposal) {
    return proposal
        .state()
        .thenCompose(
            state ->
                state.participants().isEmpty() || state.isLed() || state.decision().isPresent()
                    ? CompletableFuture.completedFuture(Optional.<Decision>empty())
                    : proposal.decide());
  }

  private static void checkName(String name) {
    if (name.isEmpty() || name.indexOf('/') >= 0 || name.indexOf('\n') >= 0) {
      throw new IllegalArgumentException("\"" + name + "\" can't be the name of a participant");
    }
  }

  private Proposal proposal(String id) {
    return new Proposal(client, Paths.child(path, id));
  }

  private CompletableFuture<Decision> awaitVotes(Proposal mine, long deadlineNanos) {
    return RecipeCalls.untilAnswered(
            client, () -> client.getChildrenAndWatch(mine.path(Proposal.VOTES)))
        .thenCompose(
            outcome -> {
              List<CompletableFuture<WatchEvent>> changed =
                  outcome.value().map(watched -> List.of(watched.event())).orElse(List.of());
              return mine.state()
                  .thenCompose(
                      state -> {
                        long leftNanos = deadlineNanos - client.runtime().nanoTime();
                        if (state.canBeDecided() || leftNanos <= 0) {
                          changed.forEach(event -> event.cancel(false));
                          return mine.decide()
                              .thenApply(
                                  decision ->
                                      decision.orElseThrow(
                                          () ->
                                              new IllegalStateException(
                                                  mine.root()
                                                      + " was deleted before it was read")));
                        }
                        return firstOf(changed, Duration.ofNanos(leftNanos))
                            .thenCompose(now -> awaitVotes(mine, deadlineNanos));
                      });
            });
  }

  /** Completes when one of the events fires or fails, or after that time. */
  private CompletableFuture<Boolean> firstOf(
      List<CompletableFuture<WatchEvent>> events, Duration atMost) {
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    RecipeCalls.limit(client, first, atMost, false);
    events.forEach(event -> event.whenComplete((fired, failure) -> first.complete(true)));
    return first.whenComplete((done, failure) -> events.forEach(event -> event.cancel(false)));
  }

  private void forgetOld() {
    RetriedReads.sample(client, path)
        .thenAccept(
            ids ->
                ids.forEach(
                    id -> {
                      String root = Paths.child(path, id);
                      RetriedReads.children(client, root)
                          .thenAccept(
                              parts -> {
                                Node decision = parts.get(Proposal.DECISION);
                                if (parts.size() == 1 && decision != null && isOld(decision)) {
                                  client.deleteTree(root);
                                }
                              });
                    }));
  }

  private boolean isOld(Node decision) {
    return client.runtime().currentTimeMs() - decision.stat().ctimeMs() > REMEMBERED.toMillis();
  }

  /** A participant with all its proposals. On the client's thread. */
  private final class Participation {
    private final String name;
    private final Participant participant;
    private final Retries retries;
    private @Nullable LiveNames proposals;

    /** Proposals that are being processed, or have been. */
    private final Set<String> known = new HashSet<>();

    private boolean stopped;

    Participation(String name, Participant participant) {
      this.name = name;
      this.participant = participant;
      this.retries = new Retries(client, "the participant " + name + " of " + path);
    }

    void follow() {
      if (!stopped) {
        LiveNames followed =
            new LiveNames(
                client,
                path,
                Comparator.naturalOrder(),
                id -> true,
                this::look,
                failure -> retries.later(failure, this::follow));
        proposals = followed;
        followed.start();
      }
    }

    void stop() {
      client
          .executor()
          .execute(
              () -> {
                stopped = true;
                if (proposals != null) {
                  proposals.close();
                }
              });
    }

    private void look() {
      if (proposals != null && proposals.isListed()) {
        retries.succeeded();
        known.retainAll(proposals.names());
        for (String id : List.copyOf(proposals.names())) {
          if (known.add(id)) {
            takePart(proposal(id), 1);
          }
        }
      }
    }

    private void takePart(Proposal proposal, int attempt) {
      proceed(proposal)
          .whenComplete(
              (done, failure) -> {
                if (failure != null && !stopped && !client.isEnded()) {
                  LOG.warn(
                      "Participant {} failed to carry out the decision on proposal {}; trying again",
                      name,
                      proposal.root(),
                      ConclaveException.causeOf(failure));
                  RecipeCalls.later(
                      client,
                      attempt + 2,
                      () -> takePart(proposal, attempt + 1),
                      new CompletableFuture<>());
                }
              });
    }

    private CompletableFuture<Void> proceed(Proposal proposal) {
      return proposal
          .state()
          .thenCompose(
              state -> {
                if (stopped || !state.participants().contains(name)) {
                  return CompletableFuture.<Void>completedFuture(null);
                }
                if (state.done().contains(name)) {
                  return proposal.cleanUp();
                }
                return next(proposal, state).thenCompose(done -> proceed(proposal));
              });
    }

    private CompletableFuture<?> next(Proposal proposal, Proposal.State state) {
      String id = proposal.id();
      byte[] what = state.proposal();
      if (state.decision().isPresent()) {
        return UserCode.call(
                () ->
                    (state.decision().get().isCommitted()
                            ? participant.commit(id, what)
                            : participant.abort(id, what))
                        .thenApply(done -> done))
            .toCompletableFuture()
            .thenCompose(done -> proposal.markDone(name));
      }
      if (!state.votes().containsKey(name)) {
        return prepare(proposal, what).thenCompose(yes -> proposal.vote(name, yes));
      }
      return state.isLed() ? awaitDecision(proposal) : proposal.decide();
    }

    private CompletableFuture<Boolean> prepare(Proposal proposal, byte[] what) {
      return UserCode.call(() -> participant.prepare(proposal.id(), what))
          .toCompletableFuture()
          .exceptionally(
              failure -> {
                LOG.warn(
                    "Participant {} votes no: it failed to prepare proposal {}",
                    name,
                    proposal.root(),
                    ConclaveException.causeOf(failure));
                return false;
              });
    }

    private CompletableFuture<Boolean> awaitDecision(Proposal proposal) {
      return RecipeCalls.untilAnswered(
              client, () -> client.existsAndWatch(proposal.path(Proposal.DECISION)))
          .thenCombine(
              RecipeCalls.untilAnswered(
                  client, () -> client.existsAndWatch(proposal.path(Proposal.COORDINATOR))),
              (decision, coordinator) -> {
                CompletableFuture<Boolean> changed =
                    firstOf(List.of(decision.event(), coordinator.event()), LOOK_AFTER);
                if (decision.value().isPresent() || coordinator.value().isEmpty()) {
                  changed.complete(true);
                }
                return changed;
              })
          .thenCompose(changed -> changed);
    }
  }
}
