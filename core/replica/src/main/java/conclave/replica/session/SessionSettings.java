package conclave.replica.session;

import conclave.state.AuthSchemes;
import java.util.concurrent.ConcurrentMap;

/**
 * What client sessions need of a server's configuration.
 *
 * @param outstandingLimit requests of one event loop in process before no more are read
 * @param outstandingBytes the same for their bytes
 * @param clientRequestBytes requests of one client, in process or waiting
 * @param turnBytes replies of one turn of the event loop, before the other reads wait until the
 *     sockets have been looked at
 * @param multiReadBytes the longest reply to a multiRead, which can repeat one znode many times
 * @param rates of all tenants with a limited rate, by name; all event loops share them
 * @param legacyErrorCodes whether clients get only error codes that ZooKeeper 3.4 has
 */
public record SessionSettings(
    int minSessionTimeoutMs,
    int maxSessionTimeoutMs,
    int outstandingLimit,
    long outstandingBytes,
    long clientRequestBytes,
    long turnBytes,
    int multiReadBytes,
    boolean legacyErrorCodes,
    boolean skipAcl,
    AuthSchemes schemes,
    RequestThrottle throttle,
    ConcurrentMap<String, TenantRates> rates) {}
