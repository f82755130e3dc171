package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Registration;
import conclave.client.UserCode;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A participant of a {@link TwoPhaseCommit} with all its proposals. Confined to the client's
 * thread, except for the methods of {@link Registration}.
 */
final class Participation implements Registration {
  private static final Logger LOG = LoggerFactory.getLogger(TwoPhaseCommit.class);

  private final ConclaveClient client;
  private final String path;
  private final String name;
  private final TwoPhaseCommit.Participant participant;
  private final Retries retries;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  /** The ids of the proposals that are being processed. */
  private final Set<String> inProgress = new HashSet<>();

  /** Those of them for which the participant was called, or has voted. */
  private final Set<String> begun = new HashSet<>();

  /** Those of them that this process has prepared, without having carried out the decision. */
  private final Set<String> prepared = new HashSet<>();

  private @Nullable Throwable missedDecision;
  private @Nullable LiveNames proposals;
  private boolean stopped;

  Participation(
      ConclaveClient client, String path, String name, TwoPhaseCommit.Participant participant) {
    this.client = client;
    this.path = path;
    this.name = name;
    this.participant = participant;
    this.retries = new Retries(client, "the participant " + name + " of " + path);
  }

  Participation start() {
    client.executor().execute(this::follow);
    return this;
  }

  private void follow() {
    if (!stopped) {
      LiveNames followed =
          new LiveNames(
                  client,
                  path,
                  Comparator.naturalOrder(),
                  id -> true,
                  retries::succeeded,
                  failure -> retries.later(failure, this::follow))
              .onAdded(this::proposed);
      proposals = followed;
      followed.start();
    }
  }

  @Override
  public void close() {
    client
        .executor()
        .execute(() -> {
          takeNoMore();
          abandonAll();
        });
  }

  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    client.delayClose(finished);
    client.executor().execute(this::takeNoMore);
    return Stopping.within(client, within, finished, this::abandonAll);
  }

  private void takeNoMore() {
    stopped = true;
    if (proposals != null) {
      proposals.close();
    }
    inProgress.retainAll(begun);
    finishIfIdle();
  }

  /** Leaves the proposals to the next process of this name; returns whether there were any. */
  private boolean abandonAll() {
    boolean hasWork = !inProgress.isEmpty();
    inProgress.clear();
    finishIfIdle();
    return hasWork;
  }

  private void finishIfIdle() {
    if (!stopped || !inProgress.isEmpty()) {
      return;
    }
    if (missedDecision == null) {
      finished.complete(null);
    } else {
      finished.completeExceptionally(missedDecision);
    }
  }

  private void proposed(String id) {
    if (inProgress.add(id)) {
      takePart(new Proposal(client, Paths.child(path, id)), 1);
    }
  }

  private void takePart(Proposal proposal, int attempt) {
    proceed(proposal)
        .whenCompleteAsync(
            (done, failure) -> {
              if (failure == null || !inProgress.contains(proposal.id()) || client.isEnded()) {
                inProgress.remove(proposal.id());
                begun.remove(proposal.id());
                prepared.remove(proposal.id());
                finishIfIdle();
                return;
              }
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
            },
            client.executor());
  }

  private CompletableFuture<Void> proceed(Proposal proposal) {
    return proposal
        .state()
        .thenComposeAsync(
            state -> {
              if (!inProgress.contains(proposal.id())) {
                return CompletableFuture.<Void>completedFuture(null);
              }
              // Also if another process of this name has finished the proposal meanwhile.
              boolean needsDecision =
                  prepared.contains(proposal.id()) && state.decision().isPresent();
              if (!needsDecision && !state.participants().contains(name)) {
                warnIfPrepared(proposal);
                return CompletableFuture.<Void>completedFuture(null);
              }
              if (!needsDecision && state.done().contains(name)) {
                return proposal.cleanUp();
              }
              begun.add(proposal.id());
              return next(proposal, state).thenCompose(done -> proceed(proposal));
            },
            client.executor());
  }

  private void warnIfPrepared(Proposal proposal) {
    if (prepared.contains(proposal.id())) {
      LOG.warn(
          "Participant {} has prepared {}, but gets no decision: the proposal is deleted."
              + " Check that no other process uses this name",
          name,
          proposal.root());
      if (stopped) {
        missedDecision = new IllegalStateException(proposal.root() + " is deleted");
      }
    }
  }

  private CompletableFuture<?> next(Proposal proposal, Proposal.State state) {
    String id = proposal.id();
    byte[] what = state.proposal();
    if (state.decision().isPresent()) {
      return UserCode.call(() ->
              (state.decision().get().isCommitted()
                      ? participant.commit(id, what)
                      : participant.abort(id, what))
                  .thenApply(done -> done))
          .toCompletableFuture()
          .thenRunAsync(() -> prepared.remove(id), client.executor())
          .thenCompose(done -> proposal.markDone(name));
    }
    if (!state.votes().containsKey(name)) {
      prepared.add(id);
      return prepare(proposal, what).thenCompose(yes -> proposal.vote(name, yes));
    }
    return state.isLed() ? proposal.awaitDecision() : proposal.decide();
  }

  private CompletableFuture<Boolean> prepare(Proposal proposal, byte[] what) {
    return UserCode.call(() -> participant.prepare(proposal.id(), what))
        .toCompletableFuture()
        .exceptionally(failure -> {
          LOG.warn(
              "Participant {} votes no: it failed to prepare proposal {}",
              name,
              proposal.root(),
              ConclaveException.causeOf(failure));
          return false;
        });
  }
}
