package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Branch;
import conclave.backup.repository.Encryption;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.Repository;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.TestRetries;
import conclave.history.DataDirectory;
import conclave.protocol.ErrorCode;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.server.loop.Clock;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.snapshot.LogHold;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectorySourceTest {
  private static final int MOST_WRITES = 50;

  @TempDir Path data;
  @TempDir Path spool;
  @TempDir Path root;
  private long lastZxid;

  /** Each transaction gets a file of its own, and its zxid as its time. */
  private void write(Storage storage) {
    lastZxid++;
    storage
        .log()
        .append(
            new LoggedTxn(
                new TxnHeader(1, 0, lastZxid, lastZxid), new Txn.Error(ErrorCode.NO_NODE), null));
    storage.log().roll();
  }

  @Test
  void aCopyEndsAlthoughTheServerWritesFasterThanItIsRead() throws Exception {
    List<LocalFile> copies = new ArrayList<>();
    try (Storage storage = Storage.open(StorageOptions.in(data), new RealDisk())) {
      storage.recover(StateConfig.DEFAULT, Notices.NONE);
      write(storage);
      Recorder.Output output =
          new Recorder.Output() {
            @Override
            public void add(LocalFile file) {
              copies.add(file);
            }

            @Override
            public boolean wantsMore(boolean isUpToDate) {
              for (int i = 0; i < 2 && lastZxid < MOST_WRITES; i++) {
                write(storage);
              }
              return !isUpToDate;
            }
          };
      try (Source source = new DirectorySource(DataDirectory.open(data, data), new LogHold());
          Spool files =
              Spool.open(
                  spool,
                  new Repository(
                      new DirectoryStore(root), Encryption.NONE, TestRetries.IMMEDIATE))) {
        Recorder.copy(
            source, (head, lineage) -> new Branch(1, 0, 0, 0, head), files, Clock.SYSTEM, output);
      }
    }

    BackupFile copy = copies.get(0).label().file();
    assertThat(copy.lastZxid()).isBetween(3L, 4L);
    assertThat(copy.completeMs()).as("it lacks later transactions").isEqualTo(copy.lastZxid());
  }
}
