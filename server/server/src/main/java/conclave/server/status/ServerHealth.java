package conclave.server.status;

import conclave.keyspace.Health;
import conclave.keyspace.Keyspace;
import conclave.replica.KeyCall;
import conclave.replica.RoleView;
import conclave.replica.identity.Conflict;
import conclave.server.admin.ServerView;
import conclave.server.config.ServerConfig;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.state.StateMachine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides whether this server is live and ready, for all ports. Thread-safe; logs nothing. */
final class ServerHealth implements Health {
  private static final long TIMEOUT_S = 3;
  private static final String STUCK = "the replica hasn't responded within " + TIMEOUT_S + " s";
  private static final String BEHIND =
      "this server hasn't caught up with a quorum within " + TIMEOUT_S + " s";

  /** For a standalone server, which needs no {@code syncLimit}. */
  private static final int DEFAULT_SYNC_LIMIT_TICKS = 5;

  private final ReplicaLoop replica;
  private final SharedTree tree;
  private final ServerView view;

  ServerHealth(ReplicaLoop replica, SharedTree tree, ServerView view) {
    this.replica = replica;
    this.tree = tree;
    this.view = view;
  }

  @Override
  public CompletionStage<Result> run(Check check) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    Consumer<@Nullable String> finish = failure -> result.complete(new Result(check, failure));
    switch (check) {
      case DATA_CORRUPTION -> replica.submitNow(ignored -> finish.accept(divergence()));
      case SERIALIZABLE_READ -> {
        if (replica.hasWaitedForDiskWithin(0)) {
          finish.accept(null);
        } else {
          replica.submitNow(ignored -> finish.accept(null));
        }
      }
      case LINEARIZABLE_READ -> catchUp(finish);
      case NON_LEARNER -> finish.accept(isEtcdLearner() ? "not supported for learner" : null);
    }
    return result
        .orTimeout(TIMEOUT_S, TimeUnit.SECONDS)
        .exceptionally(timeout -> new Result(check, whyLate(check)));
  }

  /** An observer with a zoo.cfg is meant to serve clients permanently. */
  private boolean isEtcdLearner() {
    ServerConfig config = view.config();
    ServerConfig.EnsembleServer self =
        config.ensemble().servers().get(config.directories().serverId());
    return config.ports().etcd().member() != null && self != null && self.observer();
  }

  /** A replica that waits for its disk is live, because a restart would only wait for it, too. */
  private @Nullable String whyLate(Check check) {
    if (check == Check.LINEARIZABLE_READ) {
      return BEHIND;
    }
    return replica.hasWaitedForDiskWithin(TimeUnit.SECONDS.toMillis(TIMEOUT_S)) ? null : STUCK;
  }

  private long syncLimitMs() {
    long ticks = view.config().ensemble().timing().syncLimitTicks();
    return (ticks == 0 ? DEFAULT_SYNC_LIMIT_TICKS : ticks) * view.config().timing().tickTimeMs();
  }

  /**
   * A member that serves may have conflicts, too, but then the other server is the one that
   * differs. Only a leader of another version lets a learner serve with a different digest.
   */
  private @Nullable String divergence() {
    if (!view.isServing() || view.isReadOnly()) {
      return replica.conflicts().stream()
          .filter(conflict -> conflict.kind() != Conflict.Kind.VERSION)
          .map(Conflict::description)
          .findFirst()
          .orElse(null);
    }
    RoleView.Kind role = replica.role().role();
    boolean isLearner = role == RoleView.Kind.FOLLOWING || role == RoleView.Kind.OBSERVING;
    return isLearner && tree.look(StateMachine::hasLastDigestDiffered)
        ? "this server's data digest differs from the leader's"
        : null;
  }

  /** Unlike a client's read, this one doesn't wait for an election. */
  private void catchUp(Consumer<@Nullable String> finish) {
    String refusal = whyNotServing();
    if (refusal != null) {
      finish.accept(refusal);
      return;
    }
    CompletableFuture<Keyspace> latest = new CompletableFuture<>();
    latest.whenComplete(
        (keyspace, failure) -> finish.accept(failure == null ? null : failure.getMessage()));
    replica.submitNow(target -> target.submit(new KeyCall.Latest(latest)));
  }

  private @Nullable String whyNotServing() {
    boolean isForKeys = view.config().ports().etcd().member() != null;
    if (view.clientPort() < 0 && view.secureClientPort() < 0 && !isForKeys) {
      return "the client port isn't open yet";
    }
    if (view.unsyncedAgeMs() >= syncLimitMs()) {
      return "the disk hangs: a write has waited for longer than syncLimit";
    }
    if (view.isCutOff()) {
      return "this server is cut off from the quorum";
    }
    if (view.isServing() && !view.isReadOnly()) {
      return view.assessment().unready();
    }
    return switch (replica.role().role()) {
      case LOOKING -> "this server has no leader";
      case LEADING -> "this server is elected, and waits for a quorum to synchronise";
      case FOLLOWING, OBSERVING -> "this server is synchronising with the leader";
      case STANDALONE -> "this server is loading its data";
    };
  }
}
