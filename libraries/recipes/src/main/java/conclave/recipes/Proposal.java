package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.client.WatchEvent;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The znodes of one proposal of a {@link TwoPhaseCommit}, which describes them. */
record Proposal(ConclaveClient client, String root) {
  static final String PARTICIPANTS = "participants";
  static final String VOTES = "votes";
  static final String DECISION = "decision";
  static final String DONE = "done";
  static final String COORDINATOR = "coordinator";
  private static final String YES = "yes";
  private static final String NO = "no";
  private static final Duration LOOK_AFTER = Duration.ofHours(1);
  private static final Duration LOOK_FOR_VOTES_AFTER = Duration.ofMillis(500);

  /**
   * The state of a proposal.
   *
   * @param participants empty when all have finished
   * @param votes of the participants that have voted
   */
  record State(
      byte[] proposal,
      Set<String> participants,
      Map<String, Boolean> votes,
      Set<String> done,
      boolean isLed,
      Optional<TwoPhaseCommit.Decision> decision) {

    boolean canBeDecided() {
      return decision.isPresent() || votes.containsValue(false) || hasAllVotes();
    }

    private boolean hasAllVotes() {
      return !participants.isEmpty() && votes.keySet().containsAll(participants);
    }

    private boolean isAgreed() {
      return hasAllVotes() && !votes.containsValue(false);
    }

    private String whyNot() {
      boolean refused = votes.containsValue(false);
      Predicate<String> stands =
          refused ? name -> votes.getOrDefault(name, true) : votes::containsKey;
      Set<String> against = new TreeSet<>(participants);
      against.removeIf(stands);
      return (refused ? "refused by " : "no vote from ") + String.join(", ", against);
    }
  }

  String id() {
    return Paths.name(root);
  }

  String path(String part) {
    return Paths.child(root, part);
  }

  CompletableFuture<Void> begin(byte[] proposal, Set<String> names) {
    long latestMs = client.runtime().currentTimeMs() + TwoPhaseCommit.REMEMBERED.toMillis() / 2;
    return RecipeCalls.below(
            client,
            () -> RecipeCalls.untilAnswered(client, () -> create(proposal, names, latestMs)),
            outcome -> outcome.was(Refusal.NO_NODE),
            () -> RecipeCalls.untilAnswered(client, () -> client.ensurePath(Paths.parent(root))))
        .thenAccept(outcome -> {
          // The proposal's name is random. If it exists, the first answer was lost.
          if (!outcome.was(Refusal.NODE_EXISTS)) {
            outcome.orThrow();
          }
        });
  }

  private CompletableFuture<TransactionOutcome> create(
      byte[] proposal, Set<String> names, long latestMs) {
    if (client.runtime().currentTimeMs() > latestMs) {
      // An earlier attempt may have succeeded, and its decision may have been deleted since.
      String message = "no server has answered for a long time; " + root + " may have been decided";
      return CompletableFuture.failedFuture(new IllegalStateException(message));
    }
    return client
        .transaction()
        .create(root, proposal, CreateMode.PERSISTENT)
        .create(path(VOTES), null, CreateMode.PERSISTENT)
        .create(path(DONE), null, CreateMode.PERSISTENT)
        .create(path(COORDINATOR), null, CreateMode.EPHEMERAL)
        .create(path(PARTICIPANTS), String.join("\n", names).getBytes(UTF_8), CreateMode.PERSISTENT)
        .commit();
  }

  /**
   * Reads the state from a server that has everything written before this call. The participants
   * are read after the votes: while their znode exists, {@link #cleanUp} has deleted none of the
   * other parts.
   */
  CompletableFuture<State> state() {
    return RecipeCalls.untilAnswered(client, () -> client.sync(root))
        .thenCompose(synced -> {
          var proposal = RetriedReads.node(client, root);
          var done = RetriedReads.names(client, path(DONE));
          var votes = RetriedReads.children(client, path(VOTES));
          return CompletableFuture.allOf(proposal, done, votes)
              .thenCompose(read -> readParts())
              .thenApply(
                  parts -> state(parts, votes.join(), new HashSet<>(done.join()), proposal.join()));
        });
  }

  /** The decision is read after the participants, because their deletion implies that it exists. */
  private CompletableFuture<Map<String, Node>> readParts() {
    return RetriedReads.nodes(client, root, List.of(PARTICIPANTS, COORDINATOR))
        .thenCompose(parts ->
            RetriedReads.node(client, path(DECISION))
                .thenApply(decision -> {
                  Map<String, Node> all = new HashMap<>(parts);
                  decision.ifPresent(node -> all.put(DECISION, node));
                  return all;
                }));
  }

  private State state(
      Map<String, Node> parts, Map<String, Node> votes, Set<String> done, Optional<Node> proposal) {
    Map<String, Boolean> said = new HashMap<>();
    votes.forEach((name, vote) -> said.put(name, RetriedReads.text(vote).equals(YES)));
    return new State(
        proposal.map(RetriedReads::data).orElse(new byte[0]),
        Optional.ofNullable(parts.get(PARTICIPANTS))
            .map(node -> Set.of(RetriedReads.text(node).split("\n")))
            .orElse(Set.of()),
        said,
        done,
        parts.containsKey(COORDINATOR),
        Optional.ofNullable(parts.get(DECISION)).map(this::decision));
  }

  private TwoPhaseCommit.Decision decision(Node node) {
    String[] lines = RetriedReads.text(node).split("\n", 2);
    return new TwoPhaseCommit.Decision(
        id(), lines[0].equals("commit"), lines.length > 1 ? lines[1] : "");
  }

  /**
   * Decides the proposal unless it is already decided, and returns the decision in force; empty
   * when all participants have finished and the proposal is deleted.
   */
  CompletableFuture<Optional<TwoPhaseCommit.Decision>> decide() {
    return state()
        .thenCompose(state ->
            state.decision().isPresent()
                ? CompletableFuture.completedFuture(state.decision())
                : RecipeCalls.untilAnswered(client, () -> write(state))
                    .thenCompose(exists ->
                        exists
                            // If another decision was made meanwhile, it is found now.
                            ? decide()
                            : CompletableFuture.completedFuture(Optional.empty())));
  }

  /** Writes the decision if there is none; returns whether the proposal exists. */
  private CompletableFuture<Boolean> write(State state) {
    // Without this check, a proposal whose decision is already deleted could get another one.
    Transaction transaction = whileUnfinished();
    if (state.isAgreed()) {
      // Votes don't change, unless another client deletes them.
      state.participants().forEach(name -> transaction.check(path(VOTES + "/" + name), 0));
    }
    String text = state.isAgreed() ? "commit" : "abort\n" + state.whyNot();
    return transaction
        .create(path(DECISION), text.getBytes(UTF_8), CreateMode.PERSISTENT)
        .commit()
        .thenApply(outcome -> {
          if (outcome.was(Refusal.NO_NODE)) {
            // If it had participants, its decision may exist by now.
            return !state.participants().isEmpty();
          }
          if (!outcome.was(Refusal.NODE_EXISTS)) {
            outcome.orThrow();
          }
          return true;
        });
  }

  /** Writes a participant's vote, which never changes: a repeated attempt finds the first vote. */
  CompletableFuture<Void> vote(String name, boolean yes) {
    return write(VOTES, name, yes ? YES : NO);
  }

  /** Marks a participant as finished. */
  CompletableFuture<Void> markDone(String name) {
    return write(DONE, name, "");
  }

  /**
   * A missing parent means that the proposal has been cleaned up, or that another client has
   * deleted the parent. Then it is created again, and the participant finds its mark missing.
   */
  private CompletableFuture<Void> write(String parent, String name, String text) {
    String child = Paths.child(path(parent), name);
    return RecipeCalls.untilAnswered(
            client, () -> client.create(child, text.getBytes(UTF_8), CreateMode.PERSISTENT))
        .thenCompose(outcome -> {
          if (outcome.was(Refusal.NO_NODE)) {
            return createAgain(parent);
          }
          outcome.orNullIf(Refusal.NODE_EXISTS);
          return CompletableFuture.completedFuture(null);
        });
  }

  private CompletableFuture<Void> createAgain(String part) {
    return RecipeCalls.untilAnswered(
            client,
            () -> whileUnfinished().create(path(part), null, CreateMode.PERSISTENT).commit())
        .thenAccept(outcome -> {
          if (!outcome.was(Refusal.NO_NODE) && !outcome.was(Refusal.NODE_EXISTS)) {
            outcome.orThrow();
          }
        });
  }

  private Transaction whileUnfinished() {
    return client.transaction().check(path(PARTICIPANTS), ConclaveClient.ANY_VERSION);
  }

  /** Decides when the votes permit that, or at the deadline. For the coordinator. */
  CompletableFuture<TwoPhaseCommit.Decision> awaitVotes(long deadlineNanos) {
    return RecipeCalls.untilAnswered(client, () -> client.getChildrenAndWatch(path(VOTES)))
        .thenCompose(outcome -> {
          List<CompletableFuture<WatchEvent>> changed =
              outcome.value().map(watched -> List.of(watched.event())).orElse(List.of());
          return state().thenCompose(state -> decideOrWait(state, changed, deadlineNanos));
        });
  }

  private CompletableFuture<TwoPhaseCommit.Decision> decideOrWait(
      State state, List<CompletableFuture<WatchEvent>> changed, long deadlineNanos) {
    long leftNanos = deadlineNanos - client.runtime().nanoTime();
    if (state.canBeDecided() || state.participants().isEmpty() || leftNanos <= 0) {
      changed.forEach(event -> event.cancel(false));
      return decide()
          .thenApply(decision ->
              decision.orElseThrow(
                  () -> new IllegalStateException(root + " was deleted before it was read")));
    }
    // There is no watch while the znode of the votes is deleted.
    long waitNanos =
        changed.isEmpty() ? Math.min(leftNanos, LOOK_FOR_VOTES_AFTER.toNanos()) : leftNanos;
    return firstOf(changed, Duration.ofNanos(waitNanos))
        .thenCompose(now -> awaitVotes(deadlineNanos));
  }

  /** Completes when there may be a decision, or no coordinator. For a participant. */
  CompletableFuture<Boolean> awaitDecision() {
    return RecipeCalls.untilAnswered(client, () -> client.existsAndWatch(path(DECISION)))
        .thenCombine(
            RecipeCalls.untilAnswered(client, () -> client.existsAndWatch(path(COORDINATOR))),
            (decision, coordinator) -> {
              CompletableFuture<Boolean> changed =
                  firstOf(List.of(decision.event(), coordinator.event()), LOOK_AFTER);
              if (decision.value().isPresent() || coordinator.value().isEmpty()) {
                // This ends the wait, and so removes both watches.
                decision.event().cancel(false);
              }
              return changed;
            })
        .thenCompose(changed -> changed);
  }

  /** Completes when one of the events fires or fails, or after that time. */
  private CompletableFuture<Boolean> firstOf(
      List<CompletableFuture<WatchEvent>> events, Duration atMost) {
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    RecipeCalls.limit(client, first, atMost, false);
    events.forEach(event -> event.whenComplete((fired, failure) -> first.complete(true)));
    return first.whenComplete((done, failure) -> events.forEach(event -> event.cancel(false)));
  }

  /**
   * Waits until the coordinator knows the decision or its session has ended. Then, if all
   * participants have finished, deletes everything except the decision in one transaction.
   */
  CompletableFuture<Void> cleanUp() {
    return RetriedReads.gone(client, path(COORDINATOR))
        .thenCompose(gone -> state())
        .thenCompose(state ->
            state.participants().isEmpty()
                    || state.decision().isEmpty()
                    || !state.done().containsAll(state.participants())
                ? CompletableFuture.<Void>completedFuture(null)
                // Refused when another participant has done it.
                : RecipeCalls.untilAnswered(client, () -> removal(state).commit())
                    .thenAccept(outcome -> {}));
  }

  /**
   * Deletes the decision, too, when all participants have finished. For the coordinator: when it
   * knows the decision, no other client needs it.
   */
  void deleteWhenFinished() {
    RetriedReads.gone(client, path(PARTICIPANTS)).thenCompose(finished -> client.deleteTree(root));
  }

  private Transaction removal(State state) {
    Transaction transaction = client.transaction();
    transaction.delete(path(PARTICIPANTS), ConclaveClient.ANY_VERSION);
    for (Map.Entry<String, Set<String>> part :
        List.of(Map.entry(VOTES, state.votes().keySet()), Map.entry(DONE, state.done()))) {
      String parent = path(part.getKey());
      part.getValue()
          .forEach(
              name -> transaction.delete(Paths.child(parent, name), ConclaveClient.ANY_VERSION));
      transaction.delete(parent, ConclaveClient.ANY_VERSION);
    }
    return transaction;
  }
}
