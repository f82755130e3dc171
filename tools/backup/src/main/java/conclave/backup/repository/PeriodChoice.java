package conclave.backup.repository;

import conclave.admin.text.Moment;
import conclave.backup.store.UnreadableFileException;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.storage.replay.TimeSearch;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the period and the zxid of a moment. It never guesses between branches, across a gap, or
 * where a clock has jumped.
 *
 * @param periods at least one
 */
record PeriodChoice(Repository repository, List<Period> periods) {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodChoice.class);

  /** The state after this zxid, or after the last transaction before it. */
  record Place(Period period, long zxid) {}

  Place at(Moment moment) throws IOException {
    if (moment instanceof Moment.AtTime at) {
      return atTime(at.time().toInstant().toEpochMilli(), Moment.text(at.time()));
    }
    if (moment instanceof Moment.AtZxid at) {
      String text = Zxid.hex(at.zxid());
      return new Place(
          last(containing(at.zxid(), text, periods, Period::firstZxid, Period::lastZxid)),
          at.zxid());
    }
    Period latest = last(latest(periods));
    return new Place(latest, latest.lastZxid());
  }

  /** The times of copies only select the branch. Its logs decide, and they may contradict them. */
  private Place atTime(long timeMs, String text) throws IOException {
    Period chosen =
        last(containing(timeMs, text, periods, PeriodChoice::earliestMs, Period::highestMs));
    List<Period> ofBranch =
        periods.stream().filter(period -> period.branch().equals(chosen.branch())).toList();
    long nowMs = System.currentTimeMillis();
    TimeSearch search = new TimeSearch(timeMs, nowMs);
    for (Period period : ofBranch) {
      search.add(period.firstZxid(), earliestMs(period));
      for (BackupFile log : period.logs()) {
        scan(log, timeMs, search);
      }
    }
    TimeSearch.Result result = search.result();
    if (result instanceof TimeSearch.Ambiguous ambiguous) {
      throw unknown(text, ambiguous.reason());
    }
    if (!(result instanceof TimeSearch.Found found)
        || found.last().zxid() < chosen.firstZxid()
        || found.last().zxid() > chosen.lastZxid()
        || found.last().zxid() == chosen.lastZxid() && endsTooLate(chosen, ofBranch, nowMs)) {
      throw unknown(
          text, "a clock has jumped in the period from " + chosen.text() + ". Give a zxid instead");
    }
    return new Place(chosen, found.last().zxid());
  }

  private static RefusedBackupException unknown(String time, String reason) {
    return new RefusedBackupException("The state at " + time + " is unknown: " + reason + ".");
  }

  /** A copy has the time of another clock than the leader's, and precedes the logs after it. */
  private static long earliestMs(Period period) {
    return period.logs().stream()
        .limit(1)
        .filter(log -> log.timeMs() + TimeSearch.MOST_SKEW_MS < period.fromMs())
        .mapToLong(BackupFile::timeMs)
        .findFirst()
        .orElse(period.fromMs());
  }

  /** Whether the period claims to be complete at a time at which it can't have been. */
  private static boolean endsTooLate(Period period, List<Period> ofBranch, long nowMs) {
    long limitMs =
        ofBranch.stream()
            .filter(other -> other.firstZxid() > period.lastZxid())
            .mapToLong(PeriodChoice::earliestMs)
            .reduce(nowMs, Math::min);
    return period.highestMs() - TimeSearch.MOST_SKEW_MS > limitMs;
  }

  /** A log that is damaged or can't be read is skipped if the time has been passed before it. */
  private void scan(BackupFile log, long timeMs, TimeSearch search) throws IOException {
    if (log.timeMs() <= timeMs) {
      search.add(log.lastZxid(), log.timeMs());
      return;
    }
    try {
      repository.read(
          log.name(),
          body -> {
            TxnHeader header = LoggedTxn.read(new JuteReader(body)).header();
            search.add(header.zxid(), header.timeMs());
          });
    } catch (DamagedFileException | UnreadableFileException e) {
      Index current = repository.index();
      if (!current.lists(log)) {
        // Another process has merged the file into a larger one.
        for (BackupFile merged : current.logsAfter(log.branch(), log.afterZxid())) {
          if (merged.afterZxid() < log.lastZxid()) {
            scan(merged, timeMs, search);
          }
        }
        return;
      }
      if (!(search.result() instanceof TimeSearch.Found found)
          || found.nextZxid() > log.lastZxid()) {
        throw e instanceof DamagedFileException damage ? RepositoryArchive.refusalOfLog(damage) : e;
      }
      LOG.warn("{} It isn't checked for jumps of the clock.", e.getMessage());
    }
  }

  private static Period last(List<Period> found) throws RefusedBackupException {
    List<String> branches =
        found.stream().map(period -> period.branch().text()).distinct().toList();
    if (branches.size() > 1) {
      throw new RefusedBackupException(
          "Several branches have that point in time; choose one with --branch: "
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
              .map(before ->
                  "The last restorable point in time before it is "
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
