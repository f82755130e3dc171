package conclave.server.admin;

import java.time.Instant;

/**
 * A certificate that a client has presented.
 *
 * @param expiry the earliest in its chain
 */
public record ClientCertificate(String subject, Instant expiry) {}
