package conclave.server.auth;

import java.io.IOException;

/** The JAAS configuration is unusable, or the Kerberos login failed. */
public final class SaslSetupException extends IOException {

  private static final long serialVersionUID = 1L;

  SaslSetupException(String message) {
    super(message);
  }

  SaslSetupException(String message, Throwable cause) {
    super(message + ": " + cause.getMessage(), cause);
  }
}
