package conclave.server;

import conclave.keyspace.Lease;
import conclave.replica.RoleView;
import conclave.replica.admission.MovableClient;
import conclave.replica.admission.OtherMembers;
import conclave.replica.role.LeaderFigures;
import conclave.server.config.ServerConfig;
import conclave.server.etcd.EtcdPort;
import conclave.server.loop.ReplicaLoop;
import conclave.server.loop.SharedTree;
import conclave.server.quorum.QuorumNetwork;
import conclave.server.status.ServerStatus;
import conclave.server.transport.ClientRelease;
import conclave.server.transport.IoLoops;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The server as {@link ClientRelease} sees it. */
record ReleaseHost(
    ServerStatus status,
    ReplicaLoop replica,
    SharedTree tree,
    IoLoops loops,
    Supplier<@Nullable EtcdPort> etcdPort)
    implements ClientRelease.Host {

  @Override
  public Map<Executor, List<MovableClient>> clients() {
    Map<Executor, List<MovableClient>> all = new HashMap<>(loops.clients());
    EtcdPort etcd = etcdPort.get();
    if (etcd != null) {
      all.putAll(etcd.clients());
    }
    return all;
  }

  @Override
  public long shortestLeaseSeconds() {
    return tree.look(state -> state.keys().keyspace()).leaseList().stream()
        .mapToLong(Lease::ttlSeconds)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public CompletableFuture<OtherMembers> otherMembers() {
    return CompletableFuture.supplyAsync(this::observe, task -> replica.runAfter(0, task));
  }

  @Override
  public CompletableFuture<List<Long>> silentMembers() {
    QuorumNetwork peers = status.peers();
    return peers == null
        ? CompletableFuture.completedFuture(List.of())
        : CompletableFuture.completedFuture(peers)
            .thenComposeAsync(QuorumNetwork::findSilentMembers, task -> replica.runAfter(0, task));
  }

  @Override
  public List<Long> downMembers() {
    long self = status.config().directories().serverId();
    return replica.downMembers().stream().filter(id -> id != self).toList();
  }

  /** The connections between members belong to the replica's event loop. */
  private OtherMembers observe() {
    QuorumNetwork peers = status.peers();
    if (peers == null || !status.isServing() || status.isReadOnly()) {
      return OtherMembers.NONE;
    }
    RoleView role = replica.role();
    ServerConfig.Ensemble ensemble = status.config().ensemble();
    LeaderFigures leader = replica.leaderFigures();
    Set<Long> connected = new HashSet<>(ensemble.servers().keySet());
    connected.removeIf(id ->
        id == role.leader() ? leader != null || !ensemble.leaderServes() : !peers.isLocated(id));
    connected.removeAll(replica.downMembers());
    int heard =
        leader == null
            ? 0
            : leader.syncedFollowers()
                - leader.silentVoters()
                + (int)
                    leader.observerIds().stream().filter(ensemble.servers()::containsKey).count();
    return new OtherMembers(role.epoch(), connected, heard);
  }
}
