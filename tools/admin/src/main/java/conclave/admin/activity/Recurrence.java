package conclave.admin.activity;

import java.util.ArrayList;
import java.util.List;

/** Recognises the bursts of a regular job, also in slots that are much longer than a burst. */
final class Recurrence {
  private static final int REGULAR_BURSTS = 3;

  private final Timeline table;
  private final Rise rise;
  private final double[] means;
  private final double[] peaks;

  Recurrence(Timeline table, Rise rise) {
    this.table = table;
    this.rise = rise;
    this.means = table.sum(rise.explanation().rows(), rise.quantity()::valuesOf);
    this.peaks = table.sum(rise.explanation().rows(), rise.quantity()::peaksOf);
  }

  /** Later bursts count only if the table begins too late to have the earlier ones. */
  boolean isRegular() {
    int earlier = bursts(0, rise.from() - 1).size();
    if (earlier >= REGULAR_BURSTS) {
      return true;
    }
    List<Integer> later =
        bursts(table.slotAt(table.sinceMs(rise.end()) + TimeRange.RECENT_MS) + 1, table.slots());
    return earlier + later.size() >= REGULAR_BURSTS
        && table.span(0, rise.from()) <= (earlier + 1) * table.span(rise.from(), later.get(0) + 1);
  }

  /** Returns the first slot of each burst that comes near the rise. */
  private List<Integer> bursts(int from, int end) {
    double high = Math.max(means[rise.peak()], peaks[rise.peak()]) / 2;
    List<Integer> bursts = new ArrayList<>();
    for (int slot = from; slot < end; slot++) {
      boolean continues = slot > 0 && (means[slot - 1] >= high || bursts.contains(slot - 1));
      if (!continues && (Math.max(means[slot], peaks[slot]) >= high || hasHiddenBurst(slot))) {
        bursts.add(slot);
      }
    }
    return bursts;
  }

  /**
   * A larger burst takes a slot's peak. Rows that are idle between bursts still show the amount.
   */
  private boolean hasHiddenBurst(int slot) {
    double share =
        table.amount(means, slot, slot + 1) / table.amount(means, rise.from(), rise.end());
    return table.isJoined(slot) && rise.before() == 0 && peaks[slot] == 0 && share >= 0.5;
  }
}
