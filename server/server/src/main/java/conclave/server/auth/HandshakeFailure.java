package conclave.server.auth;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.regex.Pattern;

/** Describes why a TLS handshake has failed. */
public final class HandshakeFailure {
  /** The alerts that a TLS library sends when its application closes the connection. */
  private static final Pattern CLOSED = Pattern.compile("\\b(user_canceled|close_notify)\\b");

  private HandshakeFailure() {}

  /**
   * Returns the reason, with the message of the root cause, for example a certificate's expiry
   * date.
   */
  public static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    Throwable outer = failure instanceof DecoderException && cause != null ? cause : failure;
    Throwable root = outer;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    if (root instanceof NotSslRecordException) {
      // Netty's message has the plain text in hexadecimal, including passwords.
      return "not an SSL/TLS record";
    }
    String message = String.valueOf(outer.getMessage());
    String detail = root.getMessage();
    if (detail == null || message.contains(detail)) {
      detail = "";
    }
    if (CLOSED.matcher(message + " " + detail).find()) {
      return "the other side closed the connection during the handshake, probably after its timeout";
    }
    return detail.isEmpty() ? message : message + " (" + detail + ")";
  }
}
