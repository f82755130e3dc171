package conclave.consensus;

import conclave.protocol.LearnerInfo;

/**
 * What a learner tells its leader, and how long it waits for it.
 *
 * @param self this server's id; may be negative for an observer without an id
 * @param initLimitTicks how long the leader may be silent until this server is synchronised
 * @param syncLimitTicks how long it may be silent afterwards
 * @param configVersion of the current configuration
 * @param features {@link QuorumFeatures} that this server supports
 */
public record LearnerSettings(
    long self,
    boolean observer,
    int tickTimeMs,
    int initLimitTicks,
    int syncLimitTicks,
    long configVersion,
    int features) {

  /** The body of FOLLOWERINFO or OBSERVERINFO. */
  LearnerInfo info() {
    return new LearnerInfo(self, LearnerInfo.PROTOCOL_VERSION, configVersion, features);
  }

  /** How long the leader may be silent. */
  long timeoutMs(boolean isServing) {
    return isServing
        ? Heartbeats.timeoutMs(tickTimeMs, syncLimitTicks)
        : (long) initLimitTicks * tickTimeMs;
  }
}
