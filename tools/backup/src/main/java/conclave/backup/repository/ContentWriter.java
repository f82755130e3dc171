package conclave.backup.repository;

import conclave.admin.files.PrivateFiles;
import conclave.server.loop.Tokens;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes a copy or a log to a local file. Closing it before {@link #finish} deletes the file. */
public final class ContentWriter implements AutoCloseable {
  private final long id = Tokens.next();
  private final Path path;
  private final long repositoryId;
  private final long afterZxid;
  private final RecordWriter out;
  private long contentBytes;
  private boolean isFinished;

  /**
   * @param afterZxid that of the snapshot, or the one before a log's first transaction
   */
  ContentWriter(Path path, Encryption encryption, long repositoryId, long afterZxid)
      throws IOException {
    this.path = path;
    this.repositoryId = repositoryId;
    this.afterZxid = afterZxid;
    out = new RecordWriter(Channels.newOutputStream(PrivateFiles.create(path)), encryption);
    byte[] begin = ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(afterZxid).array();
    out.write(RecordType.BEGIN, begin, 0, begin.length);
  }

  public void snapshot(byte[] bytes, int offset, int length) throws IOException {
    out.write(RecordType.SNAPSHOT, bytes, offset, length);
    contentBytes += length;
  }

  public void transaction(byte[] body) throws IOException {
    out.write(RecordType.TRANSACTION, body, 0, body.length);
    contentBytes += body.length;
  }

  public long contentBytes() {
    return contentBytes;
  }

  /**
   * Completes the file, which ends with the branch's head. See {@link BackupFile} for the
   * arguments.
   */
  public LocalFile finish(Branch branch, int level, long timeMs, long completeMs)
      throws IOException {
    Label label =
        new Label(
            repositoryId,
            branch,
            new BackupFile(
                branch.number(),
                id,
                level,
                afterZxid,
                branch.head().zxid(),
                timeMs,
                completeMs,
                contentBytes,
                0));
    out.finish(RecordType.LABEL, label::write);
    isFinished = true;
    return new LocalFile(path, label.withStoredBytes(Files.size(path)));
  }

  @Override
  public void close() throws IOException {
    out.close();
    if (!isFinished) {
      Files.deleteIfExists(path);
    }
  }
}
