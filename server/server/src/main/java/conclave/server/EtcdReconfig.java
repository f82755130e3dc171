package conclave.server;

import conclave.etcd.EtcdHost;
import conclave.etcd.MemberChange;
import conclave.etcd.MemberChange.Refused;
import conclave.etcd.MemberChange.Result;
import conclave.keyspace.UnavailableException;
import conclave.protocol.ErrorCode;
import conclave.protocol.MembershipText;
import conclave.protocol.Request;
import conclave.replica.role.LeaderFigures;
import conclave.server.loop.OwnSession;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes etcd's member commands by {@code reconfig}. Thread-safe. */
final class EtcdReconfig implements EtcdHost.Members {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdReconfig.class);

  /** For how long a change may take to appear when an election has lost its reply. */
  private static final long SETTLE_MS = 4_000;

  private static final long POLL_MS = 25;
  private static final Refused FIXED =
      new Refused(
          "changes of members need an ensemble with reconfigEnabled=true on all servers; otherwise edit their server.N lines and restart them");

  private final ReplicaLoop replica;
  private final SharedTree tree;
  private final ServerStatus status;

  EtcdReconfig(ReplicaLoop replica, SharedTree tree, ServerStatus status) {
    this.replica = replica;
    this.tree = tree;
    this.status = status;
  }

  @Override
  public CompletionStage<Result> change(MemberChange change, String user) {
    MembershipText current = status.changeableMembers();
    if (current == null) {
      return CompletableFuture.completedStage(FIXED);
    }
    if (replica.leaderFigures() != null && !status.config().ensemble().leaderServes()) {
      return CompletableFuture.completedStage(
          new Refused("this leader has leaderServes=no: send the command to another member"));
    }
    EtcdMemberPlan plan = EtcdMemberPlan.of(change, current, this::hasAdvertised, this::isInSync);
    if (!(plan instanceof EtcdMemberPlan.Step step)) {
      return CompletableFuture.completedStage(((EtcdMemberPlan.Impossible) plan).refusal());
    }
    Request.Reconfig request = step.request(current);
    LOG.info("etcd's user {} changes the members: {}", user, request);
    CompletableFuture<Result> result = new CompletableFuture<>();
    OwnSession.execute(replica, request)
        .thenAccept(
            error -> {
              if (error == ErrorCode.OK || error == ErrorCode.CONNECTION_LOSS) {
                await(step, SETTLE_MS, result);
              } else {
                result.complete(refusal(error));
              }
            });
    return result;
  }

  /** A member advertises its URL as soon as it has caught up for the first time. */
  private boolean hasAdvertised(long id) {
    return tree.keyspace().clientUrl(EtcdMembers.id(id)) != null;
  }

  /** Only a leader knows the present state, and not that of observers which followers host. */
  private boolean isInSync(long id) {
    LeaderFigures leader = replica.leaderFigures();
    return leader == null || status.config().ports().observerMasterPort() > 0
        ? hasAdvertised(id)
        : leader.observerIds().contains(id);
  }

  private void await(EtcdMemberPlan.Step step, long leftMs, CompletableFuture<Result> result) {
    if (step.isIn(Objects.requireNonNull(status.changeableMembers()))) {
      result.complete(new MemberChange.Done(EtcdMembers.id(step.id())));
    } else if (leftMs <= 0) {
      result.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
    } else {
      replica.runAfter(POLL_MS, () -> await(step, leftMs - POLL_MS, result));
    }
  }

  private static Refused refusal(ErrorCode error) {
    return switch (error) {
      case NEW_CONFIG_NO_QUORUM -> Refused.NO_QUORUM;
      case RECONFIG_DISABLED -> FIXED;
      case RECONFIG_IN_PROGRESS, BAD_VERSION ->
          new Refused("another change of members is in progress: try again");
      case BAD_ARGUMENTS ->
          new Refused(
              "reconfig refuses this change: it leaves too few voters, an address is in use or lacks its client port, or the ensemble has groups; use \"conclave reconfig\"");
      default -> new Refused("reconfig has failed with " + error);
    };
  }
}
