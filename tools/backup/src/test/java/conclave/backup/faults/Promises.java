package conclave.backup.faults;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.text.Moment;
import conclave.backup.FakeSource;
import conclave.backup.repository.Index;
import conclave.backup.repository.Repository;
import conclave.backup.repository.RepositoryArchive;
import conclave.history.HistoryException;
import java.io.IOException;
import java.util.BitSet;

/** The zxids that a repository has once covered. They must stay restorable for the retention. */
final class Promises {
  private final Repository repository;
  private final FakeSource source;
  private final BitSet promised = new BitSet();
  private final BitSet excused = new BitSet();

  /**
   * @param repository on a store without faults
   */
  Promises(Repository repository, FakeSource source) {
    this.repository = repository;
    this.source = source;
  }

  /** Gives up a range, without its end, because the test has damaged one of its files. */
  void excuse(long fromZxid, long toZxid) {
    excused.set((int) fromZxid, (int) toZxid);
  }

  /** Compares the index with the promises, and adds its periods to them. */
  void checkIndex(int oldestKeptZxid) throws IOException {
    Index index = repository.index();
    BitSet covered = new BitSet();
    index.periods().forEach(each -> covered.set((int) each.firstZxid(), (int) each.lastZxid() + 1));
    promised.or(covered);
    promised.andNot(excused);
    promised.clear(0, oldestKeptZxid);
    BitSet lost = (BitSet) promised.clone();
    lost.andNot(covered);
    assertThat(lost.stream()).as("lost zxids; the files are %s", index.files()).isEmpty();
    assertThat(index.branches()).hasSize(1);
  }

  /** Restores every promised zxid. No process may write meanwhile. */
  void checkFiles() throws HistoryException {
    RepositoryArchive archive = new RepositoryArchive(repository, 0, true);
    for (int zxid : promised.stream().toArray()) {
      assertThat(FakeSource.digestOf(archive.stateAt(new Moment.AtZxid(zxid))))
          .as("zxid %d", zxid)
          .isEqualTo(source.digestAt(zxid));
    }
  }
}
