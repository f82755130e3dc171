package conclave.server.jmx;

import conclave.server.config.ServerConfig;
import conclave.server.jmx.ReadOnlyBean.Builder;

/** Adds the attributes that show settings. These can't change while the server runs. */
final class SettingAttributes {
  private SettingAttributes() {}

  static void addForClients(Builder bean, ServerConfig config) {
    bean.int32("TickTime", config.timing()::tickTimeMs)
        .int32("MinSessionTimeout", config.timing()::minSessionTimeoutMs)
        .int32("MaxSessionTimeout", config.timing()::maxSessionTimeoutMs)
        .int32("MaxClientCnxnsPerHost", config.limits()::maxClientCnxns)
        .int32("MaxCnxns", config.limits()::maxCnxns);
  }

  static void addForMembers(Builder bean, ServerConfig config) {
    ServerConfig.QuorumTiming timing = config.ensemble().timing();
    bean.int32("InitLimit", timing::initLimitTicks).int32("SyncLimit", timing::syncLimitTicks);
  }

  static void addForTuning(Builder bean, ServerConfig config) {
    ServerConfig.Limits limits = config.limits();
    bean.int32("JuteMaxBufferSize", limits::juteMaxBufferBytes)
        .int32("LargeRequestMaxBytes", limits::largeRequestMaxBytes)
        .int32("LargeRequestThreshold", limits::largeRequestThresholdBytes);
    ServerConfig.Storage storage = config.storage();
    bean.int64("FlushDelay", storage::flushDelayMs)
        .int64("MaxWriteQueuePollTime", storage::maxWriteQueuePollTimeMs)
        .int32("MaxBatchSize", storage::maxBatchSize);
    ServerConfig.ConnectionThrottle connections = config.connectionThrottle();
    bean.int32("ConnectionMaxTokens", connections::maxTokens)
        .int32("ConnectionTokenFillTime", connections::tokenFillTimeMs)
        .int32("ConnectionTokenFillCount", connections::tokenFillCount)
        .int32("ConnectionFreezeTime", connections::freezeTimeMs)
        .decimal("ConnectionDropIncrease", connections::dropIncrease)
        .decimal("ConnectionDropDecrease", connections::dropDecrease)
        .decimal("ConnectionDecreaseRatio", connections::decreaseRatio);
    ServerConfig.RequestThrottle requests = config.requestThrottle();
    bean.int32("RequestThrottleLimit", requests::maxRequests)
        .int32("RequestThrottleStallTime", requests::stallTimeMs)
        .flag("RequestThrottleDropStale", requests::dropStale)
        .flag("RequestStaleLatencyCheck", requests::staleLatencyCheck)
        .flag("RequestStaleConnectionCheck", requests::staleConnectionCheck)
        .int32("ThrottledOpWaitTime", requests::throttledOpWaitTimeMs);
  }
}
