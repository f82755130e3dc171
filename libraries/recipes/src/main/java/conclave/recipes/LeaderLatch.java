package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.client.UserCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A candidate in an election. The first candidate leads until it is closed or its session is lost.
 * Compatible with Curator's {@code LeaderLatch}.
 *
 * <p><b>Guarantee.</b> While {@link Held#isHeld} of a term is true, no other candidate leads, in
 * the sense of {@link Lock}. A candidate whose session is lost, or whose znode is deleted, queues
 * up again at the end. The token is the term, which is greater for each later leader.
 *
 * <p>Each candidate watches only the one before it. Thread-safe.
 */
public final class LeaderLatch implements Registration {

  private final ConclaveClient client;
  private final ContenderQueue queue;
  private final Candidate candidate;
  private final List<LeaderListener> listeners = new CopyOnWriteArrayList<>();

  /** Waiting futures. Like the fields below, this list is confined to the client's thread. */
  private final List<CompletableFuture<Held>> waiting = new ArrayList<>();

  private boolean closed;

  /**
   * @param id the candidate's name for other clients
   */
  public LeaderLatch(ConclaveClient client, String path, String id) {
    this.client = client;
    this.queue = Candidate.election(path, Contender.Kind.LATCH, id);
    this.candidate =
        new Candidate(
            client,
            queue,
            this::lead,
            failure -> complete(call -> call.completeExceptionally(failure)));
  }

  /**
   * Starts to compete. A refusal, such as missing permissions, is logged and fails the futures of
   * {@link #elected}; the candidate tries again. Further calls have no effect.
   */
  public void start() {
    candidate.start();
  }

  private CompletionStage<?> lead(Held term) {
    // A callback of a waiting call may add a listener, which is notified immediately.
    List<LeaderListener> before = List.copyOf(listeners);
    complete(call -> call.complete(term));
    before.forEach(listener -> UserCode.run(() -> listener.elected(term)));
    return term.lost()
        .thenAccept(
            why -> listeners.forEach(listener -> UserCode.run(() -> listener.deposed(term, why))));
  }

  private void complete(Consumer<CompletableFuture<Held>> completion) {
    List<CompletableFuture<Held>> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(completion);
  }

  /** Reports the current term and all later ones. */
  public Registration onChange(LeaderListener listener) {
    client
        .executor()
        .execute(() -> {
          listeners.add(listener);
          term().ifPresent(listener::elected);
        });
    return () -> listeners.remove(listener);
  }

  /** Whether this candidate leads now, as far as this client can know. */
  public boolean isLeader() {
    return term().filter(Held::isHeld).isPresent();
  }

  /** The term in which this candidate leads, even if its session is suspended. */
  public Optional<Held> term() {
    return Optional.ofNullable(candidate.term());
  }

  /**
   * Completes when this candidate leads. Fails when the client has ended, the candidate is closed,
   * or the server refuses it.
   */
  public CompletableFuture<Held> elected() {
    CompletableFuture<Held> call = client.newFuture();
    term().ifPresent(call::complete);
    if (!call.isDone()) {
      RecipeCalls.onClientThread(client, call, () -> await(call));
    }
    return call;
  }

  private void await(CompletableFuture<Held> call) {
    if (closed) {
      call.completeExceptionally(new IllegalStateException("the candidate was closed"));
      return;
    }
    waiting.add(call);
    term().ifPresent(call::complete);
    // A candidate that isn't started doesn't notice the client's end.
    Registration end = client.onEnd(call::completeExceptionally);
    call.whenComplete((term, failure) -> {
      end.close();
      client.executor().execute(() -> waiting.remove(call));
    });
  }

  /** Blocks until this candidate leads. */
  public Held awaitLeadership() throws InterruptedException {
    return client.blocking().awaitInterruptibly(this::elected);
  }

  /** The current leader; empty when there is none. */
  public CompletableFuture<Optional<Leader>> leader() {
    return candidates().thenApply(all -> all.stream().findFirst());
  }

  /** All candidates, the leader first. */
  public CompletableFuture<List<Leader>> candidates() {
    return LeaderWatch.candidates(client, queue);
  }

  /**
   * Reports the current leader of an election and every change, on the client's thread; empty while
   * there is no leader.
   */
  public static Registration observe(
      ConclaveClient client, String path, Consumer<Optional<Leader>> listener) {
    return LeaderWatch.follow(client, Candidate.election(path, Contender.Kind.LATCH, ""), listener);
  }

  /** Resigns. Completes when the candidate's znode is certain to be deleted. */
  public CompletableFuture<Void> resign() {
    client
        .executor()
        .execute(() -> {
          closed = true;
          complete(call ->
              call.completeExceptionally(new IllegalStateException("the candidate was closed")));
        });
    return candidate.resign();
  }

  /** Resigns. The application ends the leader's work first. */
  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    return Stopping.within(client, within, resign());
  }

  /** Resigns and blocks until that is done. */
  @Override
  public void close() {
    RecipeCalls.awaitElsewhere(client, resign());
  }
}
