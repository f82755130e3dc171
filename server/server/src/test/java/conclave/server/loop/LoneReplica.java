package conclave.server.loop;

import conclave.replica.Peers;
import conclave.replica.ReplicaConfig;
import conclave.server.admin.ServerMetrics;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.marks.EpochFiles;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.SnapshotCadence;
import org.jspecify.annotations.Nullable;

/** What a test needs of a replica's thread that has no ensemble and takes no snapshots. */
public final class LoneReplica {
  private LoneReplica() {}

  /**
   * @param storage recovered into {@code tree}
   */
  public static ReplicaLoop over(
      Storage storage,
      SharedTree tree,
      Clients clients,
      ServerMetrics metrics,
      FatalErrorHandler fatalErrors) {
    ReplicaConfig config = new ReplicaConfig(1, 2000, 60_000, 1, 0, Long.MAX_VALUE, null);
    return over(config, storage, tree, null, clients, metrics, fatalErrors);
  }

  static ReplicaLoop over(
      ReplicaConfig config,
      Storage storage,
      SharedTree tree,
      @Nullable Peers peers,
      Clients clients,
      ServerMetrics metrics,
      FatalErrorHandler fatalErrors) {
    return new ReplicaLoop(
        new ReplicaLoop.Parts(
            ReplicaLoop.newEventLoop(),
            config,
            new LogOptions(1000, 0, 0, 0, 1000),
            message -> message,
            tree,
            storage,
            0.33,
            StateConfig.DEFAULT,
            Notices.NONE,
            true,
            new SnapshotCadence(Long.MAX_VALUE, 0, bound -> 0, null),
            new SnapshotKeeper(tree, storage, 3, null, metrics, Clock.SYSTEM),
            peers,
            clients,
            new EpochFiles.Epochs(0, 0),
            metrics,
            null,
            Clock.SYSTEM,
            fatalErrors));
  }
}
