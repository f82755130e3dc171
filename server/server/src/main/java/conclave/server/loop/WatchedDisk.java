package conclave.server.loop;

import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Reports the operations of each watched thread to its {@link DiskWait}. */
public final class WatchedDisk extends ForwardingDisk {
  private final Disk disk;

  public WatchedDisk(Disk disk) {
    super(disk);
    this.disk = disk;
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return DiskWait.call(() -> disk.exists(path));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return DiskWait.call(() -> disk.list(directory));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    DiskWait.run(() -> disk.createDirectories(directory));
  }

  @Override
  public DiskFile create(Path path) throws IOException {
    return new WatchedFile(DiskWait.call(() -> disk.create(path)));
  }

  @Override
  public DiskFile openForWrite(Path path) throws IOException {
    return new WatchedFile(DiskWait.call(() -> disk.openForWrite(path)));
  }

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    return new WatchedFile(DiskWait.call(() -> disk.openForRead(path)));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    DiskWait.run(() -> disk.rename(from, to));
  }

  @Override
  public void link(Path from, Path to) throws IOException {
    DiskWait.run(() -> disk.link(from, to));
  }

  @Override
  public void delete(Path path) throws IOException {
    DiskWait.run(() -> disk.delete(path));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    DiskWait.run(() -> disk.forceDirectory(directory));
  }

  private record WatchedFile(DiskFile file) implements DiskFile {
    @Override
    public long size() throws IOException {
      return DiskWait.call(file::size);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return DiskWait.call(() -> file.read(into, position));
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      DiskWait.run(() -> file.write(from, position));
    }

    @Override
    public void truncate(long size) throws IOException {
      DiskWait.run(() -> file.truncate(size));
    }

    @Override
    public void force(boolean metadata) throws IOException {
      DiskWait.run(() -> file.force(metadata));
    }

    @Override
    public void close() throws IOException {
      DiskWait.run(file::close);
    }
  }
}
