package conclave.server.pipeline;

import conclave.server.config.ServerConfig;
import java.util.function.DoubleSupplier;

/**
 * Limits the rate of new sessions with a token bucket, and drops some at random before it is empty:
 * ZooKeeper's throttle ({@code connection_throttle_tokens} and related settings), after the BLUE
 * algorithm for queue management.
 *
 * <p>{@code tokenFillCount} tokens are added every {@code tokenFillTimeMs}. With weights, the
 * number of tokens depends on the kind of session, and the settings refer to new global sessions.
 * The drop probability is adjusted every {@code freezeTimeMs}: it grows by {@code dropIncrease} if
 * the bucket lacks tokens, and shrinks by {@code dropDecrease} if at most the fraction {@code
 * decreaseRatio} of all tokens is missing. Thread-safe.
 */
final class ConnectionThrottle {
  private final ServerConfig.ConnectionThrottle config;
  private final DoubleSupplier random;
  private final long maxTokens;
  private final long fillCount;
  private final int newWeight;
  private final int renewedWeight;
  private long tokens;
  private boolean started;
  private long lastFillMs;
  private long lastFreezeMs;
  private double drop;

  /**
   * @param localSessions whether new sessions are local
   * @param random returns numbers from 0 to 1, exclusive
   */
  ConnectionThrottle(
      ServerConfig.ConnectionThrottle config, boolean localSessions, DoubleSupplier random) {
    this.config = config;
    this.random = random;
    ServerConfig.SessionWeights weights = config.weights();
    // As in ZooKeeper, a local session is the cheapest kind.
    int global = weights.enabled() ? Math.max(weights.global(), weights.local()) : 1;
    int renewed = weights.enabled() ? Math.max(weights.renewed(), weights.local()) : 1;
    this.newWeight = weights.enabled() && localSessions ? weights.local() : global;
    this.renewedWeight = renewed;
    this.maxTokens = (long) global * config.maxTokens();
    this.fillCount = (long) global * config.tokenFillCount();
    this.tokens = maxTokens;
  }

  /**
   * Takes the tokens for a session; false if there are too few or the session is dropped at random.
   */
  synchronized boolean admits(boolean renewedSession, long nowMs) {
    if (maxTokens <= 0) {
      return true;
    }
    int weight = renewedSession ? renewedWeight : newWeight;
    if (!started) {
      started = true;
      lastFillMs = nowMs;
      lastFreezeMs = nowMs;
    }
    fill(nowMs);
    adjust(weight, nowMs);
    if (drop > 0 && random.getAsDouble() < drop || tokens < weight) {
      return false;
    }
    tokens -= weight;
    return true;
  }

  synchronized double dropProbability() {
    return drop;
  }

  private void fill(long nowMs) {
    long fills = (nowMs - lastFillMs) / Math.max(1, config.tokenFillTimeMs());
    if (fills > 0) {
      tokens = Math.min(maxTokens, tokens + fills * fillCount);
      lastFillMs += fills * Math.max(1, config.tokenFillTimeMs());
    }
  }

  private void adjust(int weight, long nowMs) {
    if (config.freezeTimeMs() < 0 || nowMs - lastFreezeMs < config.freezeTimeMs()) {
      return;
    }
    lastFreezeMs = nowMs;
    if (tokens < weight) {
      drop = Math.min(1, drop + config.dropIncrease());
    } else if (maxTokens - tokens <= Math.round(maxTokens * config.decreaseRatio())) {
      drop = Math.max(0, drop - config.dropDecrease());
    }
  }
}
