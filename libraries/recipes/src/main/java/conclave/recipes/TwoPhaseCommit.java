package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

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
  static final Duration REMEMBERED = Duration.ofHours(1);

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
        .thenCompose(begun -> mine.awaitVotes(client.runtime().nanoTime() + within.toNanos()))
        .thenCompose(decision ->
            RecipeCalls.untilAnswered(
                    client, () -> client.deleteSurely(mine.path(Proposal.COORDINATOR)))
                .thenCompose(gone -> mine.cleanUp())
                .handle((cleaned, failure) -> {
                  mine.deleteWhenFinished();
                  return decision;
                }))
        // Cancelling the future doesn't stop the deletion of the znodes.
        .copy();
  }

  /**
   * Takes part in all later proposals, and in unfinished earlier ones. Only one process at a time
   * may use the name. {@link Registration#stop} waits until the participant has carried out the
   * decisions on all that it has begun to prepare.
   */
  public Registration participate(String name, Participant participant) {
    checkName(name);
    return new Participation(client, path, name, participant).start();
  }

  /** Decides all proposals without a coordinator and a decision, and returns the decisions. */
  public CompletableFuture<List<Decision>> recover() {
    return RetriedReads.names(client, path)
        .thenCompose(ids -> {
          List<CompletableFuture<Optional<Decision>>> all =
              ids.stream().map(id -> decideIfAbandoned(proposal(id))).toList();
          return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
              .thenApply(done ->
                  all.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList());
        });
  }

  private static CompletableFuture<Optional<Decision>> decideIfAbandoned(Proposal proposal) {
    return proposal
        .state()
        .thenCompose(state ->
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

  private void forgetOld() {
    RetriedReads.sample(client, path)
        .thenAccept(ids ->
            ids.forEach(id -> {
              String root = Paths.child(path, id);
              RetriedReads.children(client, root)
                  .thenAccept(parts -> {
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
}
