package conclave.report;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A line of the answer to the word {@code secu}: what a client without credentials can do at a
 * port, or a weakness of the whole server.
 *
 * @param port the port's setting; empty for the whole server
 * @param address where the port listens; empty for the whole server
 * @param cure empty at the level OK
 * @param givesSessions whether a client without credentials can use znodes there
 */
public record PortFinding(
    Level level, String port, String address, String text, String cure, boolean givesSessions) {
  private static final String SESSIONS = "sessions";

  /** How much a finding matters, in ascending order. */
  public enum Level {
    OK,
    WARNING,
    /** A member or the ACLs couldn't be checked. */
    UNKNOWN,
    /** A client can read or change data without a right to it. */
    EXPOSED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The answer to {@code security}, which has the lines at etcd's port. */
  public record Lines(String text) {}

  public static PortFinding general(Level level, String text, String cure) {
    return new PortFinding(level, "", "", text, cure, false);
  }

  /** Returns the finding that reports a setting with a list, as its line in zoo.cfg. */
  public static PortFinding ofList(String setting, List<String> items) {
    return general(Level.OK, setting + "=" + String.join(",", items), "");
  }

  /** Returns the items if this is the text of {@link #ofList} for the setting. */
  public static Optional<List<String>> listIn(String text, String setting) {
    return text.startsWith(setting + "=")
        ? Optional.of(List.of(text.substring(setting.length() + 1).split(",", -1)))
        : Optional.empty();
  }

  /** Returns its line, whose fields tabs separate. */
  public String line() {
    return String.join("\t", level.word(), port, address, text, cure, givesSessions ? SESSIONS : "")
        .replaceAll("[\\r\\n]", " ");
  }

  /** Reads a {@link #line}; empty for any other text. */
  public static Optional<PortFinding> parse(String line) {
    String[] fields = line.split("\t", -1);
    if (fields.length < 6) {
      return Optional.empty();
    }
    Level level =
        Stream.of(Level.values())
            .filter(each -> each.word().equals(fields[0]))
            .findAny()
            .orElse(Level.UNKNOWN);
    return Optional.of(
        new PortFinding(
            level, fields[1], fields[2], fields[3], fields[4], fields[5].equals(SESSIONS)));
  }

  /**
   * Returns the cure for steps that close something to all but administrators. A server can't tell
   * whether the operator knows the password of its super user, and the console needs one.
   */
  public static String cureWithSuperUser(String steps) {
    return "unless you know the super user's password, set DigestAuthenticationProvider.superDigest=super:HASH; then "
        + steps
        + ". See docs/operate/acls.md#super-users";
  }
}
