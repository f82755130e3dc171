package conclave.server.loop;

import conclave.keyspace.Health;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.Requester;
import conclave.keyspace.UnavailableException;
import conclave.replica.KeyCall;
import conclave.replica.Serving;
import conclave.replica.keys.KeyCalls;
import conclave.replica.role.Replica;
import conclave.server.config.HeapShares;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Offers the replica's keyspace to the clients of the etcd API. */
public final class ReplicatedKeyspace implements KeyspaceService {
  /** For how long a hand-over may take. */
  private static final long ELECTION_MS = 3000;

  private static final long RETRY_MS = 50;

  /** Joining a term takes three syncs. With syncs this slow, every waiting call times out. */
  private static final long SLOW_DISK_MS = KeyCalls.LEADER_TIMEOUT_MS / 3;

  private final ReplicaLoop replica;
  private final SharedTree tree;
  private final Health health;

  private final Supplier<List<Member>> members;
  private final Supplier<Status> status;
  private final LongSupplier quotaBytes;

  /**
   * @param members see {@link #members()}; for any thread, like the other suppliers
   */
  public ReplicatedKeyspace(
      ReplicaLoop replica,
      SharedTree tree,
      Health health,
      Supplier<List<Member>> members,
      Supplier<Status> status,
      LongSupplier quotaBytes) {
    this.replica = replica;
    this.tree = tree;
    this.health = health;
    this.members = members;
    this.status = status;
    this.quotaBytes = quotaBytes;
  }

  @Override
  public long quotaBytes() {
    return quotaBytes.getAsLong();
  }

  @Override
  public long roomBytes() {
    return HeapShares.OF_THIS_JVM.roomBytes(tree.stateBytes());
  }

  @Override
  public Health health() {
    return health;
  }

  @Override
  public Keyspace applied() {
    return tree.keyspace();
  }

  @Override
  public boolean answersStaleReads() {
    return replica.answersStaleReads();
  }

  @Override
  public boolean showsKeys() {
    return replica.showsKeys();
  }

  @Override
  public CompletionStage<Keyspace> latest() {
    return call(KeyCall.Latest::new);
  }

  @Override
  public CompletionStage<Reply> execute(Request request) {
    return execute(request, Requester.SERVER);
  }

  @Override
  public CompletionStage<Reply> execute(Request request, Requester requester) {
    long keysInRanges = applied().keysInRangesOf(request.plain());
    return call(answer -> new KeyCall.Execute(request, requester, keysInRanges, answer));
  }

  @Override
  public CompletionStage<Long> keepAlive(long lease) {
    return call(answer -> new KeyCall.KeepAlive(lease, answer));
  }

  @Override
  public CompletionStage<Long> remainingMs(long lease) {
    return call(answer -> new KeyCall.Remaining(lease, answer));
  }

  @Override
  public CompletionStage<Optional<String>> moveLeader(long member) {
    CompletableFuture<Optional<String>> done = new CompletableFuture<>();
    replica.submitNow(target -> {
      String refusal = target.handOver(member);
      if (refusal == null) {
        awaitLeader(target, member, ELECTION_MS, done);
      } else {
        done.complete(Optional.of(refusal));
      }
    });
    return done;
  }

  private void awaitLeader(
      Replica target, long member, long leftMs, CompletableFuture<Optional<String>> done) {
    String failure = target.handOverFailure();
    if (status().leader() == member) {
      done.complete(Optional.empty());
    } else if (failure != null) {
      done.complete(Optional.of(failure));
    } else if (leftMs <= 0) {
      done.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
    } else {
      replica.runAfter(RETRY_MS, () -> awaitLeader(target, member, leftMs - RETRY_MS, done));
    }
  }

  @Override
  public boolean isLeaderOverdue() {
    return isStalled() || replica.isLeaderOverdue();
  }

  /** Whether clients should try another member. Works while the replica is blocked. */
  private boolean isStalled() {
    return replica.isCutOff()
        || replica.role().serving() != Serving.ALL
            && replica.unsyncedAgeMs() >= SLOW_DISK_MS
            && status().leader() == 0;
  }

  private <T> CompletionStage<T> call(Function<CompletableFuture<T>, KeyCall> call) {
    if (isStalled()) {
      return CompletableFuture.failedFuture(
          new UnavailableException(UnavailableException.Reason.NO_LEADER));
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    replica.submit(call.apply(answer));
    replica.flush();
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
