package conclave.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.text.Moment;
import conclave.backup.FakeSource;
import conclave.history.HistoryException;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.state.Lineage;
import conclave.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Fills a repository. Transaction N has the time N, and so has a copy that ends with it. */
abstract class RepositoryFixture {
  @TempDir Path root;
  @TempDir Path local;
  final FakeSource source = new FakeSource();
  Repository repository;

  private void writeUpTo(long zxid) {
    while (source.lastZxid() < zxid) {
      source.write(1, source.lastZxid() + 1);
    }
  }

  BackupFile copy(long zxid) throws IOException {
    writeUpTo(zxid);
    return add(source, zxid, zxid);
  }

  BackupFile log(long afterZxid, long lastZxid) throws IOException {
    writeUpTo(lastZxid);
    return add(source, afterZxid, lastZxid);
  }

  BackupFile add(FakeSource from, long afterZxid, long lastZxid) throws IOException {
    return add(from, afterZxid, lastZxid, lastZxid);
  }

  /**
   * @param backupMs the time by the backup's clock
   */
  BackupFile add(FakeSource from, long afterZxid, long lastZxid, long backupMs) throws IOException {
    try (ContentWriter out =
        repository.newFile(
            local.resolve("file" + lastZxid),
            repository.openOrCreate().repositoryId(),
            afterZxid)) {
      boolean isCopy = afterZxid == lastZxid;
      if (isCopy) {
        byte[] snapshot = from.snapshot();
        out.snapshot(snapshot, 0, snapshot.length);
      }
      long timeMs = isCopy ? backupMs : lastZxid;
      for (long zxid = afterZxid + 1; zxid <= lastZxid; zxid++) {
        out.transaction(from.body(zxid));
        timeMs =
            Math.max(timeMs, LoggedTxn.read(new JuteReader(from.body(zxid))).header().timeMs());
      }
      Branch branch =
          new Branch(1, 0, 0, 0, new Head(Lineage.NONE.at(lastZxid), 0, 0, 0, List.of()));
      LocalFile file =
          out.finish(branch, isCopy ? BackupFile.COPY : BackupFile.RECEIVED_LOG, timeMs, backupMs);
      repository.add(file);
      return file.label().file();
    }
  }

  List<BackupFile> twoCopiesAndThreeLogs() throws IOException {
    return List.of(copy(2), log(2, 4), copy(5), log(4, 7), log(7, 9));
  }

  StateMachine stateAt(Moment moment) throws HistoryException {
    return new RepositoryArchive(repository, 0, true).stateAt(moment);
  }

  static Moment time(long ms) {
    return new Moment.AtTime(Instant.ofEpochMilli(ms).atZone(ZoneId.of("UTC")));
  }

  void assertRestores(long firstZxid, long lastZxid) throws HistoryException {
    for (long zxid = firstZxid; zxid <= lastZxid; zxid++) {
      for (Moment moment : List.of(new Moment.AtZxid(zxid), time(zxid))) {
        assertThat(FakeSource.digestOf(stateAt(moment)))
            .as("%s", moment)
            .isEqualTo(source.digestAt(zxid));
      }
    }
  }
}
