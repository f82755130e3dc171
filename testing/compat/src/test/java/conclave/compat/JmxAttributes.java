package conclave.compat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The attributes of ZooKeeper 3.9's beans, with their types. */
enum JmxAttributes {
  SERVER(
      null,
      """
      String StartTime Version ClientPort SecureClientPort SecureClientAddress
      long MinRequestLatency MaxRequestLatency PacketsReceived PacketsSent OutstandingRequests
      long NumAliveConnections AuthFailedCount NonMTLSLocalConnCount NonMTLSRemoteConnCount
      long FsyncThresholdExceedCount TxnLogElapsedSyncTime DataDirSize LogDirSize
      long FlushDelay MaxWriteQueuePollTime
      int LastClientResponseSize MinClientResponseSize MaxClientResponseSize
      int TickTime MinSessionTimeout MaxSessionTimeout MaxClientCnxnsPerHost MaxCnxns
      int JuteMaxBufferSize LargeRequestMaxBytes LargeRequestThreshold MaxBatchSize
      int ConnectionMaxTokens ConnectionTokenFillTime ConnectionTokenFillCount ConnectionFreezeTime
      int RequestThrottleLimit RequestThrottleStallTime ThrottledOpWaitTime
      int CommitProcMaxReadBatchSize CommitProcMaxCommitBatchSize
      double AvgRequestLatency ConnectionDropIncrease ConnectionDropDecrease ConnectionDecreaseRatio
      boolean RequestThrottleDropStale RequestStaleLatencyCheck RequestStaleConnectionCheck
      boolean ResponseCachingEnabled
      """),
  LEADER(
      SERVER,
      """
      String CurrentZxid
      long ElectionTimeTaken
      int LastProposalSize MinProposalSize MaxProposalSize
      int MaxConcurrentSnapSyncs MaxConcurrentDiffSyncs
      """),
  FOLLOWER(
      SERVER,
      """
      String QuorumAddress LastQueuedZxid
      long ElectionTimeTaken
      int PendingRevalidationCount
      int MaxConcurrentSnapSyncs MaxConcurrentDiffSyncs ObserverMasterPacketSizeLimit
      """),
  OBSERVER(
      SERVER,
      """
      String QuorumAddress LearnerMaster
      int PendingRevalidationCount
      """),
  TREE(
      null,
      """
      String LastZxid
      int NodeCount WatchCount
      """),
  ELECTION(null, "String StartTime"),
  ENSEMBLE(
      null,
      """
      String Name
      long ObserverElectionDelayMS
      int QuorumSize InitLimit SyncLimit
      boolean SslQuorum PortUnification DigestEnabled
      """),
  OTHER_MEMBER(
      null,
      """
      String Name QuorumAddress ElectionAddress ClientAddress LearnerType
      boolean Leader
      """),
  THIS_MEMBER(
      OTHER_MEMBER,
      """
      String StartTime State QuorumSystemInfo
      long ConfigVersion
      int TickTime MinSessionTimeout MaxSessionTimeout MaxClientCnxnsPerHost MaxCnxns
      int InitLimit SyncLimit Tick ElectionType
      boolean PartOfEnsemble
      """);

  /** The settings that docs/reference/other-metrics.md lists as missing. */
  private static final Set<String> ONLY_IN_ZOOKEEPER =
      Set.of(
          "ResponseCachingEnabled",
          "CommitProcMaxReadBatchSize",
          "CommitProcMaxCommitBatchSize",
          "MaxConcurrentSnapSyncs");

  private final Map<String, String> types = new TreeMap<>();

  /**
   * @param lines each with a type and the attributes of that type
   */
  JmxAttributes(JmxAttributes inherited, String lines) {
    if (inherited != null) {
      types.putAll(inherited.types);
    }
    for (String line : lines.lines().toList()) {
      String[] words = line.split(" ");
      for (int i = 1; i < words.length; i++) {
        types.put(words[i], words[0].replace("String", "java.lang.String"));
      }
    }
  }

  /** The names of the types, by attribute. */
  Map<String, String> typesIn(Target target) {
    Map<String, String> expected = new TreeMap<>(types);
    if (!target.isApache()) {
      expected.keySet().removeAll(ONLY_IN_ZOOKEEPER);
    }
    return expected;
  }
}
