package conclave.replica.liveness;

import conclave.replica.ReplicaState;
import conclave.replica.keys.KeyCalls;

/** Notices that this member is in a term, but has long been without its permission to answer. */
public final class CutOff {
  /** After the permission's end. So etcd's calls wait as long as they do for an election. */
  private static final long AFTER_MS = KeyCalls.LEADER_TIMEOUT_MS - Heartbeat.MAX_PERMISSION_MS;

  private final ReplicaState replica;
  private final ElectionPause pause;
  private final KeyCalls keyCalls;
  private boolean isNoticed;

  public CutOff(ReplicaState replica, ElectionPause pause, KeyCalls keyCalls) {
    this.replica = replica;
    this.pause = pause;
    this.keyCalls = keyCalls;
  }

  /** From when this member is cut off, unless its permission is extended; any thread. */
  public long fromMs() {
    return Math.min(pause.permittedUntilMs(), Long.MAX_VALUE - AFTER_MS) + AFTER_MS;
  }

  public void update() {
    boolean isCutOff = replica.nowMs() >= fromMs();
    if (isCutOff == isNoticed) {
      return;
    }
    isNoticed = isCutOff;
    keyCalls.cutOff(isCutOff);
    if (isCutOff) {
      replica.host.warn(
          """
          Not answering clients: no quorum has confirmed this server's heartbeats in time. Check \
          the network between the members, and their disks and CPUs.\
          """);
    } else if (pause.permittedUntilMs() != Long.MAX_VALUE) {
      replica.host.info("Answering clients again.");
    }
  }

  public long nextWakeMs() {
    return isNoticed ? Long.MAX_VALUE : fromMs();
  }
}
