package conclave.server.exposure;

import java.util.Locale;

/**
 * What a client without credentials can do at a port, or a weakness of the whole server.
 *
 * @param port the port's setting; empty for the whole server
 * @param address where the port listens; empty for the whole server
 * @param cure empty at the level OK
 * @param givesSessions whether a client without credentials can use znodes there
 */
public record Finding(
    Level level, String port, String address, String text, String cure, boolean givesSessions) {
  /** How much a finding matters. */
  public enum Level {
    OK,
    WARNING,
    /** A client can read or change data without a right to it. */
    EXPOSED
  }

  static Finding general(Level level, String text, String cure) {
    return new Finding(level, "", "", text, cure, false);
  }

  /** Returns its line in the answer to the word {@code secu}, whose fields tabs separate. */
  public String line() {
    return String.join(
            "\t",
            level.name().toLowerCase(Locale.ROOT),
            port,
            address,
            text,
            cure,
            givesSessions ? "sessions" : "")
        .replaceAll("[\\r\\n]", " ");
  }
}
