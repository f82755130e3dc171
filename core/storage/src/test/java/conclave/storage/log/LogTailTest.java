package conclave.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.ErrorCode;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {
  @TempDir Path data;
  private Storage storage;
  private StateMachine state;

  @BeforeEach
  void open() {
    storage = Storage.open(StorageOptions.in(data), new RealDisk());
    state = storage.recover(StateConfig.DEFAULT, Notices.NONE).state();
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private void write(long zxid, long timeMs) {
    storage
        .log()
        .append(
            new LoggedTxn(
                new TxnHeader(1, 0, zxid, timeMs), new Txn.Error(ErrorCode.NO_NODE), null));
    storage.log().sync();
  }

  private LogTail tail(long afterZxid) {
    return new LogTail(new RealDisk(), StorageOptions.in(data), afterZxid);
  }

  private static List<Long> next(LogTail tail) throws IOException {
    return tail.next().stream().map(body -> LoggedTxn.read(new JuteReader(body)).zxid()).toList();
  }

  @Test
  void newEntriesAreFoundInPreallocatedAndNewFiles() throws IOException {
    LogTail tail = tail(0);
    assertThat(next(tail)).isEmpty();
    write(1, 0);
    assertThat(next(tail)).containsExactly(1L);
    write(2, 0);
    storage.log().roll();
    write(3, 0);
    assertThat(next(tail)).containsExactly(2L);
    assertThat(next(tail)).containsExactly(3L);
    assertThat(next(tail)).isEmpty();
    assertThat(tail.isAtEnd()).isTrue();

    Files.delete(data.resolve("version-2/log.1"));
    assertThat(next(tail(2))).containsExactly(3L);
    assertThatThrownBy(tail(1)::next).isInstanceOf(DamagedException.class);
    assertThatThrownBy(tail(4)::next).isInstanceOf(DamagedException.class);
  }

  @Test
  void anotherFileWithTheSameNameIsNoticed() throws IOException {
    LogTail tail = tail(0);
    write(1, 0);
    tail.next();
    storage.install(state);
    write(1, 7);
    write(2, 7);
    assertThatThrownBy(tail::next).isInstanceOf(DamagedException.class);
  }
}
