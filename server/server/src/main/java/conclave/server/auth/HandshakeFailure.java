package conclave.server.auth;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Describes why a TLS handshake has failed. */
public final class HandshakeFailure {
  /** The alerts that a TLS library sends when its application closes the connection. */
  private static final Pattern CLOSED = Pattern.compile("\\b(user_canceled|close_notify)\\b");

  /** An error of BoringSSL, which may report the peer's alert. */
  private static final Pattern NATIVE_ERROR =
      Pattern.compile("error:\\p{XDigit}+:[^:]*:OPENSSL_internal:((?:SSLV3|TLSV1)_ALERT_)?(\\w+)");

  /** Netty's message around the failure of a trust manager. */
  private static final String NATIVE_WRAPPER = "General OpenSslEngine problem";

  /** BoringSSL's words, also for a peer that finds no signature scheme for its key. */
  private static final String NO_CERTIFICATE = "peer did not return a certificate";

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
    if (NATIVE_WRAPPER.equals(outer.getMessage()) && outer.getCause() != null) {
      outer = outer.getCause();
    }
    String message = inWords(String.valueOf(outer.getMessage()));
    String detail = root.getMessage() == null ? null : inWords(root.getMessage());
    if (detail == null || message.contains(detail)) {
      detail = "";
    }
    if (CLOSED.matcher(message + " " + detail).find()) {
      return "the other side closed the connection during the handshake, probably after its timeout";
    }
    String reason = detail.isEmpty() ? message : message + " (" + detail + ")";
    return reason.contains(NO_CERTIFICATE)
        ? reason
            + "; only if it has one with an Ed25519 or P-521 key, set ssl.sslProvider=JDK, or for members ssl.quorum.sslProvider=JDK"
        : reason;
  }

  /** Removes BoringSSL's codes, and names an alert as the JDK does. */
  private static String inWords(String message) {
    return NATIVE_ERROR
        .matcher(message)
        .replaceAll(error -> {
          String name = error.group(2).toLowerCase(Locale.ROOT);
          return error.group(1) == null ? name.replace('_', ' ') : "Received fatal alert: " + name;
        });
  }
}
