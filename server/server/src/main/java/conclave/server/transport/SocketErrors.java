package conclave.server.transport;

import java.util.regex.Pattern;

/** Describes failures of sockets as the operating system does, without Netty's additions. */
public final class SocketErrors {
  /** The system call, as in {@code bind(..) failed with error(-98): Address already in use}. */
  private static final Pattern SYSTEM_CALL = Pattern.compile("^[\\w:]+\\(\\.\\.\\) failed[^:]*: ");

  /** The other end, as in {@code Connection refused: /127.0.0.1:2888}. */
  private static final Pattern ADDRESS = Pattern.compile(": [^ /]*/[^ ]+:\\d+$");

  private SocketErrors() {}

  /** Returns the reason in lower case, for example {@code connection refused}, without address. */
  public static String reason(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    String text = ADDRESS.matcher(SYSTEM_CALL.matcher(message).replaceFirst("")).replaceFirst("");
    boolean isSentence = text.length() > 1 && Character.isLowerCase(text.charAt(1));
    return isSentence ? Character.toLowerCase(text.charAt(0)) + text.substring(1) : text;
  }
}
