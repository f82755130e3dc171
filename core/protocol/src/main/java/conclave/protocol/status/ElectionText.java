package conclave.protocol.status;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text of an election in a member's list of events.
 *
 * @param cause why the member had no leader
 */
public record ElectionText(long leaderId, long epoch, String cause) {
  /** The cause of a member's first election. */
  public static final String START = "this member has started";

  private static final Pattern FORM =
      Pattern.compile(
          "Server (-?\\d{1,18}) leads epoch (-?\\d{1,18})\\. Cause: (.*)", Pattern.DOTALL);

  /** Reads the result of {@link #text}; null for any other text. */
  public static @Nullable ElectionText parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? new ElectionText(
            Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3))
        : null;
  }

  public String outcome() {
    return "Server " + leaderId + " leads epoch " + epoch + ".";
  }

  public String text() {
    return outcome() + " Cause: " + cause;
  }

  public boolean isStart() {
    return cause.equals(START);
  }
}
