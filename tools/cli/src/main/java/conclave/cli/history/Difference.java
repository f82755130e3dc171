package conclave.cli.history;

import conclave.cli.common.DataText;
import conclave.cli.common.VisibleText;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes how data has changed. */
final class Difference {
  private static final int SHORT_CHARS = 40;

  private Difference() {}

  /** Returns both values if they are short or binary; otherwise the lines that differ. */
  static String of(byte @Nullable [] before, byte @Nullable [] after, boolean whole) {
    if (Arrays.equals(before, after)) {
      return "same data";
    }
    if (whole || isShort(before) && isShort(after)) {
      return DataText.whole(before) + " -> " + DataText.whole(after);
    }
    String oldText = before == null ? "" : DataText.text(before);
    String newText = after == null ? "" : DataText.text(after);
    return oldText == null || newText == null
        ? DataText.summary(before) + " -> " + DataText.summary(after)
        : lines(List.of(oldText.split("\n", -1)), List.of(newText.split("\n", -1)));
  }

  private static boolean isShort(byte @Nullable [] data) {
    // A character has at most three bytes.
    return data == null
        || data.length <= 3 * SHORT_CHARS && DataText.whole(data).length() <= SHORT_CHARS;
  }

  /** Omits the lines that are equal at the beginning and at the end. */
  private static String lines(List<String> before, List<String> after) {
    int most = Math.min(before.size(), after.size());
    int head = 0;
    while (head < most && before.get(head).equals(after.get(head))) {
      head++;
    }
    int tail = 0;
    while (head + tail < most
        && before.get(before.size() - 1 - tail).equals(after.get(after.size() - 1 - tail))) {
      tail++;
    }
    StringBuilder text = new StringBuilder("from line " + (head + 1));
    for (String line : before.subList(head, before.size() - tail)) {
      text.append("\n    - ").append(VisibleText.of(line));
    }
    for (String line : after.subList(head, after.size() - tail)) {
      text.append("\n    + ").append(VisibleText.of(line));
    }
    return text.toString();
  }
}
