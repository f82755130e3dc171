package conclave.backup.capture;

import conclave.backup.repository.RefusedBackupException;
import conclave.history.DataDirectory;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.log.LogTail;
import conclave.storage.snapshot.LogHold;
import conclave.storage.snapshot.SnapshotStreamWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The files of a standalone server, which may be running. A snapshot needs heap for the whole tree.
 */
public record DirectorySource(DataDirectory files, LogHold hold) implements Source {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int PIECE_BYTES = 64 << 10;

  @Override
  public End read(long afterZxid, Receiver receiver) throws IOException {
    try (LogHold.Reader position = files.newReader(hold)) {
      // It is unknown yet which snapshot is intact.
      position.keepAfter(afterZxid == SNAPSHOT ? 0 : afterZxid);
      LogTail log =
          files.tail(afterZxid == SNAPSHOT ? send(files.newestSnapshot(), receiver) : afterZxid);
      boolean isUpToDate = false;
      while (receiver.tick()) {
        position.keepAfter(log.lastZxid());
        long nowMs = System.currentTimeMillis();
        List<byte[]> entries = log.next();
        for (byte[] entry : entries) {
          receiver.transaction(entry);
        }
        if (!isUpToDate && !log.isBehind()) {
          if (entries.isEmpty()) {
            files.checkLog();
          }
          isUpToDate = true;
          receiver.upToDate();
        } else if (!isUpToDate && log.hasPassedFirstEnd()) {
          // A server that writes faster than this reads would never be reached.
          isUpToDate = true;
          receiver.exactButBehind();
        } else if (log.isAtEnd()) {
          receiver.completeAt(nowMs);
        }
        if (!log.isBehind() && receiver.tick()) {
          LockSupport.parkNanos(POLL.toNanos());
        }
      }
      return End.DONE;
    } catch (DamagedException e) {
      if (afterZxid == SNAPSHOT) {
        throw new IOException(e.getMessage(), e);
      }
      return End.MISSED;
    } catch (MalformedRecordException e) {
      throw new RefusedBackupException(
          "A transaction in the log can't be decoded: " + e.getMessage() + ".");
    }
  }

  @Override
  public void close() {
    hold.close();
  }

  /** Sends a state as a snapshot, and returns its zxid. */
  static long send(StateMachine state, Receiver receiver) throws IOException {
    SnapshotStreamWriter writer = new SnapshotStreamWriter(state.beginSnapshot());
    receiver.beginSnapshot(writer.zxid());
    JuteWriter piece = new JuteWriter();
    boolean more = true;
    while (more) {
      piece.reset();
      more = writer.write(piece, PIECE_BYTES);
      receiver.snapshot(piece.array(), 0, piece.length());
    }
    return writer.zxid();
  }
}
