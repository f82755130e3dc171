package conclave.admin.text;

import java.util.ArrayList;
import java.util.List;

/** Lays out rows in columns that are as wide as their content. */
public final class Table {
  private final List<List<String>> rows = new ArrayList<>();
  private final boolean[] isRightAligned;

  /** A heading that begins with {@code >} aligns its column to the right. */
  public Table(List<String> headings) {
    isRightAligned = new boolean[headings.size()];
    for (int i = 0; i < headings.size(); i++) {
      isRightAligned[i] = headings.get(i).startsWith(">");
    }
    rows.add(headings.stream().map(each -> each.replaceFirst("^>", "")).toList());
  }

  /** Adds a row. The last cell of a short row may be wider than its column. */
  public void add(List<String> cells) {
    rows.add(cells);
  }

  public boolean isEmpty() {
    return rows.size() == 1;
  }

  /** Returns the lines, each with its end. */
  public String text() {
    int[] widths = new int[isRightAligned.length];
    for (List<String> row : rows) {
      for (int i = 0; i < row.size() - (row.size() < widths.length ? 1 : 0); i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    StringBuilder out = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        String padding = " ".repeat(Math.max(0, widths[i] - row.get(i).length()));
        line.append(isRightAligned[i] ? padding + row.get(i) : row.get(i) + padding).append("  ");
      }
      out.append(line.toString().stripTrailing()).append('\n');
    }
    return out.toString();
  }
}
