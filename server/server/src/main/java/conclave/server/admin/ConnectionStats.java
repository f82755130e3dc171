package conclave.server.admin;

import java.net.SocketAddress;

/**
 * Statistics of one connection. Its event loop writes; any thread may read. Values that are read
 * together may be from slightly different times.
 */
public final class ConnectionStats {

  private static final int RECEIVED = 0;
  private static final int LAST_CXID = 1;
  private static final int LAST_ZXID = 2;
  private static final int LAST_RESPONSE_MS = 3;
  private static final int LAST_LATENCY_MS = 4;
  private static final int MIN_LATENCY_MS = 5;
  private static final int MAX_LATENCY_MS = 6;
  private static final int RESPONSES = 7;
  private static final int TOTAL_LATENCY_MS = 8;
  private static final int SENT = 9;

  private final Cells cells = new Cells(10);

  private volatile String lastOperation = "NA";

  public ConnectionStats() {
    reset();
  }

  public void packetReceived() {
    cells.add(RECEIVED, 1);
  }

  public void packetSent() {
    cells.add(SENT, 1);
  }

  /**
   * Counts an answered request.
   *
   * @param operation four letters, for example {@code GETD}
   * @param nowMs monotonic time
   */
  public void responded(int cxid, long zxid, String operation, long nowMs, long latencyMs) {
    // Skips pings and other internal requests, which have negative ids.
    if (cxid >= 0) {
      cells.set(LAST_CXID, cxid);
    }
    cells.set(LAST_ZXID, zxid);
    cells.set(LAST_RESPONSE_MS, nowMs);
    cells.set(LAST_LATENCY_MS, latencyMs);
    cells.set(MIN_LATENCY_MS, Math.min(latencyMs, cells.get(MIN_LATENCY_MS)));
    cells.set(MAX_LATENCY_MS, Math.max(latencyMs, cells.get(MAX_LATENCY_MS)));
    cells.add(RESPONSES, 1);
    cells.add(TOTAL_LATENCY_MS, latencyMs);
    if (!operation.equals(lastOperation)) {
      lastOperation = operation;
    }
  }

  /** Resets the counters for {@code crst}. Call on the connection's event loop. */
  public void reset() {
    for (int i = 0; i < cells.size(); i++) {
      cells.set(i, 0);
    }
    cells.set(LAST_CXID, -1);
    cells.set(LAST_ZXID, -1);
    cells.set(MIN_LATENCY_MS, Long.MAX_VALUE);
    lastOperation = "NA";
  }

  /** Returns these statistics with the connection's own data. */
  public ConnectionView view(
      SocketAddress remoteAddress,
      int interestOps,
      long outstandingRequests,
      long sessionId,
      int sessionTimeoutMs,
      long establishedEpochMs,
      long expiresAtEpochMs,
      boolean secure) {
    long responses = cells.get(RESPONSES);
    long minLatencyMs = cells.get(MIN_LATENCY_MS);
    return new ConnectionView(
        remoteAddress,
        interestOps,
        outstandingRequests,
        cells.get(RECEIVED),
        cells.get(SENT),
        sessionId,
        lastOperation,
        establishedEpochMs,
        sessionTimeoutMs,
        cells.get(LAST_CXID),
        cells.get(LAST_ZXID),
        cells.get(LAST_RESPONSE_MS),
        cells.get(LAST_LATENCY_MS),
        minLatencyMs == Long.MAX_VALUE ? 0 : minLatencyMs,
        responses == 0 ? 0 : cells.get(TOTAL_LATENCY_MS) / responses,
        cells.get(MAX_LATENCY_MS),
        expiresAtEpochMs,
        secure);
  }
}
