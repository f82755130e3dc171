package conclave.admin.security;

import conclave.recipes.json.Json;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a client without credentials can do at a port, or another weakness.
 *
 * @param server empty if it concerns the ensemble's data
 * @param port the port's setting; empty unless it concerns a port
 * @param cure empty at the level OK
 * @param givesSessions whether a client without credentials can use znodes there
 */
public record SecurityFinding(
    Level level,
    String server,
    String port,
    String address,
    String text,
    String cure,
    boolean givesSessions) {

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

  /** Returns a finding that concerns no port. */
  public static SecurityFinding general(Level level, String server, String text, String cure) {
    return new SecurityFinding(level, server, "", "", text, cure, false);
  }

  /** Parses a line of the answer to the word {@code secu}; null for any other line. */
  static @Nullable SecurityFinding parse(String server, String line) {
    String[] fields = line.split("\t", -1);
    if (fields.length < 6) {
      return null;
    }
    Level level = Level.UNKNOWN;
    for (Level each : Level.values()) {
      level = each.word().equals(fields[0]) ? each : level;
    }
    return new SecurityFinding(
        level, server, fields[1], fields[2], fields[3], fields[4], fields[5].equals("sessions"));
  }

  boolean servesZnodes() {
    return port.matches("clientPort|secureClientPort|console\\.port");
  }

  /** Host names aren't looked up, because the server's machine may resolve them differently. */
  boolean isOnNetwork() {
    return !port.isEmpty() && !address.matches("(localhost|127(\\.\\d+){3}|\\[[0:]+1]):\\d+");
  }

  Map<String, @Nullable Object> fields() {
    return Json.object(
        "level", level.word(),
        "server", orNull(server),
        "port", orNull(port),
        "address", orNull(address),
        "text", text,
        "cure", orNull(cure));
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
