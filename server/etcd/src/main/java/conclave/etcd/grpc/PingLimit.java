package conclave.etcd.grpc;

import java.nio.charset.StandardCharsets;

/**
 * Recognizes a client whose pings are too frequent, by the rules of etcd and gRPC: one in the
 * configured interval, or in 2 hours without a call.
 */
final class PingLimit {
  /** Clients of gRPC ping less often after this reason. */
  static final byte[] REASON = "too_many_pings".getBytes(StandardCharsets.US_ASCII);

  private static final long MIN_IDLE_INTERVAL_MS = 7_200_000;
  private static final int MAX_STRIKES = 2;

  private final long minIntervalMs;
  private long lastMs;
  private boolean isFirst = true;
  private int strikes;

  PingLimit(long minIntervalMs) {
    this.minIntervalMs = minIntervalMs;
  }

  /** Something was sent, so the next ping is welcome. */
  void reset() {
    isFirst = true;
    strikes = 0;
  }

  /** Returns false if the connection must be closed. */
  boolean accept(long nowMs, boolean hasCalls) {
    long intervalMs = hasCalls ? minIntervalMs : MIN_IDLE_INTERVAL_MS;
    boolean isEarly = !isFirst && nowMs - lastMs < intervalMs;
    isFirst = false;
    lastMs = nowMs;
    return !isEarly || ++strikes <= MAX_STRIKES;
  }
}
