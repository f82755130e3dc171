package conclave.keyspace;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The keyspace as one server of the ensemble offers it to its clients. The module {@code etcd}
 * translates etcd's API to these methods.
 *
 * <p>A {@link Keyspace} is an immutable value, so the service returns whole keyspaces, and the
 * caller reads keys and events from them on its own thread. Only what needs the leader is
 * asynchronous.
 *
 * <p>Any thread may call any method, and none blocks. A stage may complete on a thread of the
 * service, which a dependent action must not delay. A stage that fails does so with an {@link
 * UnavailableException}. A refusal isn't a failure, but a {@link Reply.Refused}.
 */
public interface KeyspaceService {

  /**
   * The newest keyspace that this server has applied. It may be older than the leader's, and is
   * {@linkplain Keyspace#isReleased released} while the server loads another state.
   */
  Keyspace applied();

  /**
   * Whether {@link #applied} is an earlier state of a live ensemble. Otherwise, as on an empty
   * disk, neither its keys nor its users may decide a call before {@link #latest} has completed.
   */
  default boolean answersStaleReads() {
    return true;
  }

  /**
   * Whether {@link #applied} is also known to have only committed changes. Otherwise its keys must
   * be neither read nor watched before {@link #latest} has completed.
   */
  default boolean showsKeys() {
    return answersStaleReads();
  }

  /**
   * Returns a keyspace that contains every change acknowledged before this call by any server.
   * Reads from it are linearizable.
   */
  CompletionStage<Keyspace> latest();

  /**
   * Lets the leader decide a request, and completes when the outcome is committed and {@link
   * #applied()} contains it. Not for reads.
   */
  CompletionStage<Reply> execute(Request request);

  /** Like {@link #execute(Request)}, in the turn of a client's tenant. */
  default CompletionStage<Reply> execute(Request request, Requester requester) {
    return execute(request);
  }

  /**
   * Renews a lease.
   *
   * @return the granted time to live in seconds, or 0 if the lease doesn't exist
   */
  CompletionStage<Long> keepAlive(long lease);

  /** Returns the milliseconds until a lease expires, or &minus;1 if it doesn't exist. */
  CompletionStage<Long> remainingMs(long lease);

  /**
   * Passes every later keyspace to a listener, until the subscription is closed: before {@link
   * #execute} completes for its changes. Successive changes may arrive as one keyspace, whose
   * history contains their events. Before a compaction the listener always receives the keyspace
   * with the events that are discarded.
   *
   * <p>The listener runs on the thread that applies changes. It must only hand the keyspace over.
   */
  Subscription subscribe(Consumer<Keyspace> listener);

  /** The health checks of this server. */
  Health health();

  /** The members of the ensemble, also those that are disconnected. */
  List<Member> members();

  /** What this server knows about itself and its leader. */
  Status status();

  /**
   * Makes another voter the leader, and completes when this server follows that voter.
   *
   * @return why it is refused; empty after a success
   */
  default CompletionStage<Optional<String>> moveLeader(long member) {
    return CompletableFuture.completedStage(Optional.of("the leader can't be changed"));
  }

  /** Whether this server has no leader, and a call that requires one shouldn't wait for it. */
  default boolean isLeaderOverdue() {
    return false;
  }

  /** The quota for keys that this server applies while it leads. Other uses of memory lower it. */
  default long quotaBytes() {
    return Long.MAX_VALUE;
  }

  /** What the heap has room for beside the replicated state. */
  default long roomBytes() {
    return 0;
  }

  /** Ends a subscription. The listener may still be running when {@link #close} returns. */
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * A member of the ensemble.
   *
   * @param clientUrls where clients can reach the API, for example {@code http://10.0.0.1:2379}
   * @param isLearner whether it has no vote
   */
  record Member(
      long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {}

  /**
   * The state of a server.
   *
   * @param leader the id of the leader, or 0 if there is none
   * @param term the number of the leader's term
   * @param index the position of the last change in the log
   */
  record Status(long cluster, long member, long leader, long term, long index) {}
}
