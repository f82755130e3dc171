package conclave.server.admin;

import java.net.SocketAddress;

/**
 * One connection at one moment.
 *
 * @param interestOps 1 if the server reads from it, plus 4 if output is waiting
 * @param sessionId 0 without a session
 * @param lastOperation four letters, for example {@code GETD}, or {@code NA}
 * @param lastCxid -1 before the first request
 * @param lastResponseMs monotonic time
 * @param expiresAtEpochMs when the connection is closed unless the client sends something
 * @param secure whether it uses TLS
 */
public record ConnectionView(
    SocketAddress remoteAddress,
    int interestOps,
    long outstandingRequests,
    long packetsReceived,
    long packetsSent,
    long sessionId,
    String lastOperation,
    long establishedEpochMs,
    int sessionTimeoutMs,
    long lastCxid,
    long lastZxid,
    long lastResponseMs,
    long lastLatencyMs,
    long minLatencyMs,
    long avgLatencyMs,
    long maxLatencyMs,
    long expiresAtEpochMs,
    boolean secure) {}
