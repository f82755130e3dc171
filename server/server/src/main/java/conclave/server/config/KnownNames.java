package conclave.server.config;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settings of ZooKeeper that have no effect here, or that operators often write under a wrong name.
 */
final class KnownNames {

  /**
   * Accepted without effect: settings for parts that Conclave doesn't have (reply caches, the
   * commit processor, …), and settings of earlier versions of Conclave.
   */
  static final List<String> WITHOUT_EFFECT =
      List.of(
          "maxResponseCacheSize",
          "maxGetChildrenResponseCacheSize",
          "watchManagerName",
          "watcherCleanThreadsNum",
          "watcherCleanThreshold",
          "watcherCleanIntervalInSeconds",
          "maxInProcessingDeadWatchers",
          "bitHashCacheSize",
          "request_throttler.shutdownTimeout",
          "netty.advancedFlowControl.enabled",
          "nio.numWorkerThreads",
          "nio.directBufferBytes",
          "nio.shutdownTimeout",
          "commitProcessor.numWorkerThreads",
          "commitProcessor.maxReadBatchSize",
          "commitProcessor.maxCommitBatchSize",
          "commitProcessor.shutdownTimeout",
          "intBufferStartingSizeBytes",
          "learner.closeSocketAsync",
          "leader.closeSocketAsync",
          "learner.asyncSending",
          "follower.skipLearnerRequestToNextProcessor",
          "forward_learner_requests_to_commit_processor_disabled",
          "leader.ackLoggingFrequency",
          "quorum.cnxn.threads.size",
          "IPAuthenticationProvider.usexforwardedfor",
          "ssl.sslProvider",
          "messageTracker.Enabled",
          "messageTracker.BufferSize",
          "jvm.pause.monitor",
          "jvm.pause.info-threshold.ms",
          "jvm.pause.warn-threshold.ms",
          "jvm.pause.sleep.time.ms",
          "test.allowDiscontinuousProposals",
          "admin.httpVersion",
          "ioUring");

  /** Prefixes of more such settings. */
  static final List<String> GROUPS_WITHOUT_EFFECT = List.of("pathStats.");

  /** Names in ZooKeeper's documentation that differ from those that its code reads. */
  private static final Map<String, String> RENAMED =
      Map.ofEntries(
          Map.entry("connectionMaxTokens", "connection_throttle_tokens"),
          Map.entry("connectionTokenFillTime", "connection_throttle_fill_time"),
          Map.entry("connectionTokenFillCount", "connection_throttle_fill_count"),
          Map.entry("connectionFreezeTime", "connection_throttle_freeze_time"),
          Map.entry("connectionDropIncrease", "connection_throttle_drop_increase"),
          Map.entry("connectionDropDecrease", "connection_throttle_drop_decrease"),
          Map.entry("connectionDecreaseRatio", "connection_throttle_decrease_ratio"),
          Map.entry("requestThrottleLimit", "request_throttle_max_requests"),
          Map.entry("requestThrottleStallTime", "request_throttle_stall_time"),
          Map.entry("requestThrottleDropStale", "request_throttle_drop_stale"),
          Map.entry("requestStaleLatencyCheck", "request_stale_latency_check"),
          Map.entry("requestStaleConnectionCheck", "request_stale_connection_check"),
          Map.entry("throttledOpWaitTime", "throttled_op_wait_time"),
          Map.entry("advancedFlowControlEnabled", "netty.advancedFlowControl.enabled"),
          Map.entry("outstandingHandshake.limit", "netty.server.outstandingHandshake.limit"),
          Map.entry("digestAlg", "DigestAuthenticationProvider.digestAlg"),
          Map.entry("maxConcurrentSnapSyncs", "leader.maxConcurrentSnapSyncs"),
          Map.entry("maxConcurrentDiffSyncs", "leader.maxConcurrentDiffSyncs"));

  /**
   * System properties without the prefix {@code zookeeper.}, which therefore can't be set in the
   * file.
   */
  private static final List<String> ON_COMMAND_LINE_ONLY =
      List.of(
          "jute.maxbuffer",
          "readonlymode.enabled",
          "znode.container.checkIntervalMs",
          "znode.container.maxPerMinute",
          "znode.container.maxNeverUsedIntervalMs",
          "leader.nodelay",
          "follower.nodelay");

  private KnownNames() {}

  /** A correction for this key, or null. */
  static @Nullable String hint(String key) {
    String name = RENAMED.get(key);
    if (name != null) {
      return "use " + name + " instead (as in ZooKeeper)";
    }
    if (ON_COMMAND_LINE_ONLY.contains(key)) {
      return "set it on the command line as -D" + key + " (ZooKeeper ignores it in the file, too)";
    }
    if (key.startsWith("zookeeper.")) {
      return "in the file, omit the prefix zookeeper.";
    }
    return null;
  }
}
