package conclave.backup.repository;

import conclave.admin.text.Moment;
import conclave.backup.store.UnreadableFileException;
import conclave.history.Archive;
import conclave.history.HistoryException;
import conclave.protocol.LoggedTxn;
import conclave.state.StateMachine;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The past states in a repository. Only reads, and reads the index again for each call.
 *
 * @param branch the only branch to read; 0 for all
 * @param checksDigests whether to refuse a tree that differs from the digests in the log
 */
public record RepositoryArchive(Repository repository, int branch, boolean checksDigests)
    implements Archive {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryArchive.class);

  /**
   * A state and its origin.
   *
   * @param last the state's last transaction; null if only the copy's snapshot has it
   */
  public record Found(
      StateMachine state, Index index, Branch branch, BackupFile copy, @Nullable LoggedTxn last) {}

  @Override
  public StateMachine stateAt(Moment moment) throws HistoryException {
    return find(moment).state();
  }

  /** Computes the state at a moment from the latest intact copy before it. */
  public Found find(Moment moment) throws HistoryException {
    try {
      Index index = repository.index();
      Period period = PeriodChoice.at(moment, periods(index));
      long upToZxid = moment instanceof Moment.AtZxid at ? at.zxid() : period.lastZxid();
      long upToMs =
          moment instanceof Moment.AtTime at
              ? at.time().toInstant().toEpochMilli()
              : Long.MAX_VALUE;
      for (int i = period.copies().size() - 1; i > 0; i--) {
        BackupFile copy = period.copies().get(i);
        Playback playback =
            copy.lastZxid() <= upToZxid && precedes(copy, upToMs, period)
                ? loadIfIntact(copy)
                : null;
        if (playback != null) {
          return advance(playback, index, copy, upToZxid, upToMs);
        }
      }
      BackupFile first = period.copies().get(0);
      return advance(
          Playback.from(repository, first, checksDigests), index, first, upToZxid, upToMs);
    } catch (IOException e) {
      throw Failures.of(e);
    }
  }

  /** The logs decide, because a copy has the time of another clock than the leader's. */
  private static boolean precedes(BackupFile copy, long timeMs, Period period) {
    return period.logs().stream()
        .noneMatch(log -> log.afterZxid() < copy.lastZxid() && log.timeMs() > timeMs);
  }

  private @Nullable Playback loadIfIntact(BackupFile copy) throws IOException {
    try {
      return Playback.from(repository, copy, checksDigests);
    } catch (DamagedFileException | UnreadableFileException e) {
      LOG.warn("{} An earlier copy is used instead.", e.getMessage());
      return null;
    }
  }

  private static Found advance(
      Playback playback, Index index, BackupFile copy, long upToZxid, long upToMs)
      throws IOException {
    try {
      playback.advance(index, upToZxid, upToMs, Playback.APPLY);
    } catch (DamagedFileException e) {
      throw new RefusedBackupException(
          e.getMessage() + " The first number in its name is the last zxid before it.");
    }
    return new Found(
        playback.state(), index, index.branch(copy.branch()).orElseThrow(), copy, playback.last());
  }

  private List<Period> periods(Index index) throws RefusedBackupException {
    List<Period> periods =
        index.periods().stream()
            .filter(period -> branch == 0 || period.branch().number() == branch)
            .toList();
    if (periods.isEmpty()) {
      throw new RefusedBackupException(
          repository + " has no backup" + (branch == 0 ? "." : " in branch " + branch + "."));
    }
    return periods;
  }

  @Override
  public void replay(Archive.Listener listener) throws HistoryException {
    try {
      Index index = repository.index();
      int announced = 0;
      for (Period period : periods(index)) {
        if (index.branches().size() > 1 && period.branch().number() != announced) {
          announced = period.branch().number();
          listener.branch(period.branch().text());
        }
        replay(index, period, listener);
      }
    } catch (IOException e) {
      throw Failures.of(e);
    }
  }

  /** After a damaged or unreadable file, the replay continues at the next copy. */
  private void replay(Index index, Period period, Archive.Listener listener) throws IOException {
    for (BackupFile copy = period.copies().get(0); ; ) {
      listener.beginsAfter(copy.lastZxid());
      Playback playback = null;
      try {
        if (copy.lastZxid() < period.lastZxid()) {
          playback = Playback.from(repository, copy, checksDigests);
          playback.advance(index, period.lastZxid(), Long.MAX_VALUE, listener::apply);
        }
        return;
      } catch (DamagedFileException | UnreadableFileException e) {
        long reached = playback == null ? copy.lastZxid() : playback.state().lastAppliedZxid();
        List<BackupFile> later =
            period.copies().subList(period.copies().indexOf(copy) + 1, period.copies().size());
        copy =
            later.stream()
                .filter(next -> next.lastZxid() >= reached)
                .findFirst()
                .orElseThrow(() -> e);
        LOG.warn("{} The history continues at the next copy.", e.getMessage());
      }
    }
  }
}
