package conclave.testkit;

import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** A disk that is full from a chosen write on, until an old snapshot is deleted. */
final class FillingDisk extends ForwardingDisk {
  private final AtomicInteger writesLeft;
  private volatile boolean isPurged;
  private boolean ignoresPurge;
  volatile long usableBytes = Long.MAX_VALUE;

  FillingDisk(int writes) {
    super(new RealDisk());
    writesLeft = new AtomicInteger(writes);
  }

  private void allocate() throws IOException {
    if (writesLeft.decrementAndGet() < 0 && !isPurged) {
      throw new IOException("No space left on device");
    }
  }

  /** Whether the chosen write was reached. */
  boolean isExhausted() {
    return writesLeft.get() < 0;
  }

  /** Lets another program take the space that a purge frees. */
  FillingDisk despitePurge() {
    ignoresPurge = true;
    return this;
  }

  @Override
  public long usableBytes(Path directory) {
    return usableBytes;
  }

  @Override
  public Disk.Lock lock(Path path) throws IOException {
    if (!exists(path)) {
      allocate();
    }
    return super.lock(path);
  }

  @Override
  public DiskFile create(Path path) throws IOException {
    allocate();
    return counted(super.create(path));
  }

  @Override
  public DiskFile openForWrite(Path path) throws IOException {
    return counted(super.openForWrite(path));
  }

  @Override
  public void delete(Path path) throws IOException {
    super.delete(path);
    if (!ignoresPurge && path.getFileName().toString().startsWith("snapshot.")) {
      isPurged = true;
    }
  }

  private DiskFile counted(DiskFile file) {
    return new ForwardingDisk.File(file) {
      @Override
      public void write(ByteBuffer from, long position) throws IOException {
        allocate();
        super.write(from, position);
      }
    };
  }
}
