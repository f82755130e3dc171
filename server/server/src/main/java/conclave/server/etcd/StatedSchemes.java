package conclave.server.etcd;

import conclave.consensus.members.MemberStep;
import conclave.keyspace.KeyspaceService;
import conclave.protocol.MembershipText;
import conclave.protocol.PeerScheme;
import conclave.server.config.EtcdMember;
import conclave.server.config.ServerConfig;
import conclave.server.loop.OwnSession;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.server.members.Advertisement;
import conclave.server.status.ServerStatus;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Removes the schemes from the {@code server.N} lines when a change of scheme is complete, so that
 * version 0.4.0 reads them again. It is complete when all lines state one scheme, and each member
 * has reported that it listens with it.
 */
final class StatedSchemes {
  private final ReplicaLoop replica;
  private final SharedTree tree;
  private final ServerStatus status;
  private final KeyspaceService keys;
  private volatile boolean isWaiting;

  StatedSchemes(ReplicaLoop replica, SharedTree tree, ServerStatus status, KeyspaceService keys) {
    this.replica = replica;
    this.tree = tree;
    this.status = status;
    this.keys = keys;
  }

  /** See {@link EtcdMember#impliedScheme}; unstated unless the server is started as etcd. */
  static PeerScheme implied(ServerConfig config) {
    EtcdMember member = config.ports().etcd().member();
    ServerConfig.Ensemble ensemble = config.ensemble();
    return member == null
        ? PeerScheme.UNSTATED
        : member.impliedScheme(
            ensemble.security(), ensemble.servers().get(config.directories().serverId()));
  }

  /** To be called regularly, by one thread at a time. */
  void removeIfEqual() {
    MembershipText current = status.changeableMembers();
    if (isWaiting || current == null || !current.statesSchemes() || current.schemes().size() > 1) {
      return;
    }
    PeerScheme own = implied(status.config());
    long self = status.config().directories().serverId();
    if (!hasReported(self, own, current)) {
      await(
          keys.execute(
              Advertisement.listenWith(keys.status().cluster(), self, own, current.version())));
    } else if (replica.leaderFigures() != null
        && current.schemes().equals(Set.of(own))
        && current.members().keySet().stream().allMatch(id -> hasReported(id, own, current))) {
      await(OwnSession.execute(replica, MemberStep.Reconfig.replacingBy(current.withoutSchemes())));
    }
  }

  private boolean hasReported(long id, PeerScheme scheme, MembershipText current) {
    return Advertisement.listensWith(tree.keyspace(), id, scheme, current.version());
  }

  private void await(CompletionStage<?> request) {
    isWaiting = true;
    request.whenComplete((result, failure) -> isWaiting = false);
  }
}
