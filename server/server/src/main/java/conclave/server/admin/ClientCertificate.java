package conclave.server.admin;

import java.time.Instant;

/**
 * A certificate that a client has presented.
 *
 * @param expiry the earliest in its chain
 * @param isConnected whether a connection with it is open
 */
public record ClientCertificate(String subject, Instant expiry, boolean isConnected) {
  public ClientCertificate(String subject, Instant expiry) {
    this(subject, expiry, true);
  }
}
