package conclave.replica.session;

import conclave.replica.admission.LoopAdmission;
import conclave.replica.admission.RequestThrottle;
import conclave.state.AuthSchemes;

/**
 * What client sessions need of a server's configuration.
 *
 * @param clientRequestBytes requests of one client, in process or waiting
 * @param pieceBytes a longer reply leaves in pieces of about this length
 * @param legacyErrorCodes whether clients get only error codes that ZooKeeper 3.4 has
 */
public record SessionSettings(
    int minSessionTimeoutMs,
    int maxSessionTimeoutMs,
    int outstandingLimit,
    long outstandingBytes,
    long clientRequestBytes,
    long turnBytes,
    int pieceBytes,
    boolean legacyErrorCodes,
    boolean skipAcl,
    AuthSchemes schemes,
    RequestThrottle throttle)
    implements LoopAdmission.Limits {}
