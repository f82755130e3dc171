package conclave.backup.repository;

import conclave.admin.text.Moment;
import conclave.protocol.Zxid;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/** Finds the period that contains a moment. It never guesses between branches, or across a gap. */
final class PeriodChoice {
  private PeriodChoice() {}

  /**
   * @param periods at least one
   */
  static Period at(Moment moment, List<Period> periods) throws RefusedBackupException {
    List<Period> found;
    if (moment instanceof Moment.AtZxid at) {
      found =
          containing(at.zxid(), Zxid.hex(at.zxid()), periods, Period::firstZxid, Period::lastZxid);
    } else if (moment instanceof Moment.AtTime at) {
      found =
          containing(
              at.time().toInstant().toEpochMilli(),
              Moment.text(at.time()),
              periods,
              Period::fromMs,
              Period::untilMs);
    } else {
      found = latest(periods);
    }
    List<String> branches =
        found.stream().map(period -> period.branch().text()).distinct().toList();
    if (branches.size() > 1) {
      throw new RefusedBackupException(
          "Several branches have that moment; choose one with --branch: "
              + String.join(", ", branches)
              + ".");
    }
    return found.get(found.size() - 1);
  }

  /**
   * A branch that continued after the newest one began may be production, and the newest a trial.
   */
  private static List<Period> latest(List<Period> periods) {
    Branch newest = periods.get(periods.size() - 1).branch();
    long beganMs =
        periods.stream()
            .filter(period -> period.branch().equals(newest))
            .findFirst()
            .orElseThrow()
            .fromMs();
    return periods.stream()
        .filter(period -> period.branch().equals(newest) || period.untilMs() > beganMs)
        .toList();
  }

  private static List<Period> containing(
      long value,
      String text,
      List<Period> periods,
      ToLongFunction<Period> first,
      ToLongFunction<Period> last)
      throws RefusedBackupException {
    List<Period> begun =
        periods.stream().filter(period -> first.applyAsLong(period) <= value).toList();
    List<Period> found =
        begun.stream().filter(period -> last.applyAsLong(period) >= value).toList();
    if (found.isEmpty()) {
      String advice =
          begun.stream()
              .max(Comparator.comparingLong(last))
              .map(
                  before ->
                      "The last moment before it is "
                          + Zxid.hex(before.lastZxid())
                          + ", valid until "
                          + Moment.text(before.untilMs()))
              .orElse("Its first period is from " + periods.get(0).text());
      throw new RefusedBackupException(
          "The repository doesn't cover " + text + ". " + advice + ".");
    }
    return found;
  }
}
