package conclave.consensus;

import conclave.protocol.QuorumFeatures;
import conclave.protocol.Zxid;

/**
 * Settings of a leader, and of a follower that hosts observers.
 *
 * @param self this server's id
 * @param initLimitTicks how long to wait for a quorum, and then until it is synchronised
 * @param syncLimitTicks how long a learner may be silent
 * @param features {@link QuorumFeatures} that this server supports
 * @param lastCounter all zxids of an epoch have smaller counters; {@link Zxid#LAST_COUNTER} except
 *     in tests
 */
public record LeaderSettings(
    long self,
    int tickTimeMs,
    int initLimitTicks,
    int syncLimitTicks,
    int features,
    long lastCounter,
    Options options) {

  /**
   * @param maxTimeToWaitForEpochMs how long to wait for a quorum when a voter that has elected this
   *     leader looks for another one; negative for initLimit
   * @param maxDiffSyncs how many learners may be synchronised without a snapshot at a time.
   *     Followers count, but never wait
   * @param forceSnapshots whether to synchronise all learners by snapshots
   */
  public record Options(int maxTimeToWaitForEpochMs, int maxDiffSyncs, boolean forceSnapshots) {}

  long initLimitMs() {
    return (long) tickTimeMs * initLimitTicks;
  }

  long syncLimitMs() {
    return (long) tickTimeMs * syncLimitTicks;
  }

  long timeoutMs() {
    return Heartbeats.timeoutMs(tickTimeMs, syncLimitTicks);
  }
}
