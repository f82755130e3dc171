package conclave.storage.snapshot;

import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server from purging the log that this process still has to read from its directory.
 *
 * <p>The hold is a shared lock on one byte of the empty file {@link FileNames#READERS}, whose
 * position is the zxid. So it needs no write access, lasts while the process is paused, and ends
 * with the process. Only a server that purges after each checkpoint has that file.
 *
 * <p>Thread-safe. Use one for all reads of a directory, because POSIX releases all locks of a
 * process when it closes any descriptor of the file.
 */
public final class LogHold implements AutoCloseable {
  private final Map<Reader, Long> afterZxids = new HashMap<>();
  private @Nullable FileChannel channel;
  private @Nullable FileLock lock;

  /** One pass over the log. The last reader's position stays held, for the next one. */
  public final class Reader implements AutoCloseable {
    private final Path file;

    private Reader(Path file) {
      this.file = file;
    }

    /** Holds the log from this transaction on, in place of this reader's former position. */
    public void keepAfter(long zxid) {
      synchronized (LogHold.this) {
        if (afterZxids.isEmpty()) {
          // The directory may have been replaced since the last read.
          LogHold.this.close();
        }
        afterZxids.put(this, zxid);
        moveTo(file, Collections.min(afterZxids.values()));
      }
    }

    @Override
    public void close() {
      synchronized (LogHold.this) {
        afterZxids.remove(this);
      }
    }
  }

  public Reader newReader(StorageOptions options) {
    return new Reader(options.snapshotDirectory().resolve(FileNames.READERS));
  }

  private void moveTo(Path file, long zxid) {
    FileLock former = lock;
    if (former != null && former.position() == zxid) {
      return;
    }
    try {
      if (channel == null) {
        channel = FileChannel.open(file, StandardOpenOption.READ);
      }
      lock = channel.lock(zxid, 1, true);
      if (former != null) {
        former.release();
      }
    } catch (IOException | OverlappingFileLockException unavailable) {
      // Reading works without a hold, and the next position tries again.
      close();
    }
  }

  @Override
  public synchronized void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException endsWithTheProcess) {
      // The file was only read.
    }
    channel = null;
    lock = null;
  }
}
