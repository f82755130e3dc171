package conclave.cli.common;

import conclave.admin.text.DataJson;
import conclave.report.json.Json;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Formats a znode's data on one line: as quoted text, or in hexadecimal if it is not valid text.
 */
public final class DataText {
  private static final int LONGEST = 40;

  private DataText() {}

  /** Returns the length and the beginning of the data. */
  public static String summary(byte @Nullable [] data) {
    if (data == null || data.length == 0) {
      return "0 B";
    }
    String text = text(data);
    String start =
        text == null
            ? hex(Arrays.copyOf(data, Math.min(data.length, LONGEST)))
            : Json.line(text.substring(0, Math.min(text.length(), LONGEST + 1)));
    return data.length
        + " B "
        + (start.length() <= LONGEST ? start : start.substring(0, LONGEST) + "...");
  }

  /** Returns the complete data. */
  public static String whole(byte @Nullable [] data) {
    if (data == null) {
      return "null";
    }
    String text = text(data);
    return text == null ? hex(data) : Json.line(text);
  }

  private static String hex(byte[] data) {
    return "0x" + HexFormat.of().formatHex(data);
  }

  /** Decodes the data as UTF-8 text; returns null if it is not valid text. */
  public static @Nullable String text(byte[] data) {
    return DataJson.text(data);
  }
}
