package conclave.server.loop;

import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.UnavailableException;
import conclave.replica.KeyCall;
import conclave.server.config.HeapShares;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Offers the replica's keyspace to the clients of the etcd API. */
public final class ReplicatedKeyspace implements KeyspaceService {
  /** For how long a request waits for a leader. Clients of etcd rely on that: few of them retry. */
  private static final long ELECTION_MS = 3000;

  private static final long RETRY_MS = 50;

  private final ReplicaLoop replica;
  private final SharedTree tree;
  private final long maxRequestBytes;
  private final AtomicLong requestBytes = new AtomicLong();
  private final Supplier<List<Member>> members;
  private final Supplier<Status> status;

  /**
   * @param maxRequestBytes the maximum size of all changes in flight
   * @param members see {@link #members()}; for any thread, like {@code status}
   */
  public ReplicatedKeyspace(
      ReplicaLoop replica,
      SharedTree tree,
      long maxRequestBytes,
      Supplier<List<Member>> members,
      Supplier<Status> status) {
    this.replica = replica;
    this.tree = tree;
    this.maxRequestBytes = maxRequestBytes;
    this.members = members;
    this.status = status;
  }

  @Override
  public long roomBytes() {
    return HeapShares.OF_THIS_JVM.roomBytes(tree.stateBytes());
  }

  @Override
  public Keyspace applied() {
    return tree.keyspace();
  }

  @Override
  public CompletionStage<Keyspace> latest() {
    return callLeader(KeyCall.Latest::new, ELECTION_MS);
  }

  @Override
  public CompletionStage<Reply> execute(Request request) {
    long bytes = request.sizeBytes();
    if (requestBytes.addAndGet(bytes) > maxRequestBytes) {
      requestBytes.addAndGet(-bytes);
      return CompletableFuture.failedStage(
          new UnavailableException(UnavailableException.Reason.TOO_MANY_REQUESTS));
    }
    return callLeader(
            (CompletableFuture<Reply> answer) -> new KeyCall.Execute(request, answer), ELECTION_MS)
        .whenComplete((reply, failure) -> requestBytes.addAndGet(-bytes));
  }

  @Override
  public CompletionStage<Long> keepAlive(long lease) {
    return call(answer -> new KeyCall.KeepAlive(lease, answer));
  }

  @Override
  public CompletionStage<Long> remainingMs(long lease) {
    return call(answer -> new KeyCall.Remaining(lease, answer));
  }

  /** Repeats a call that wasn't executed because there is no leader. */
  private <T> CompletionStage<T> callLeader(
      Function<CompletableFuture<T>, KeyCall> call, long leftMs) {
    return call(call)
        .exceptionallyCompose(
            failure -> {
              if (leftMs <= 0
                  || !(failure instanceof UnavailableException unavailable)
                  || unavailable.reason() != UnavailableException.Reason.NO_LEADER) {
                return CompletableFuture.failedStage(failure);
              }
              CompletableFuture<Boolean> pause = new CompletableFuture<>();
              replica.runAfter(RETRY_MS, () -> pause.complete(true));
              return pause.thenCompose(ended -> callLeader(call, leftMs - RETRY_MS));
            });
  }

  private <T> CompletionStage<T> call(Function<CompletableFuture<T>, KeyCall> call) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    KeyCall made = call.apply(answer);
    replica.submitNow((Input) target -> target.submit(made));
    return answer;
  }

  @Override
  public Subscription subscribe(Consumer<Keyspace> listener) {
    return tree.subscribe(listener);
  }

  @Override
  public List<Member> members() {
    return members.get();
  }

  @Override
  public Status status() {
    return status.get();
  }
}
