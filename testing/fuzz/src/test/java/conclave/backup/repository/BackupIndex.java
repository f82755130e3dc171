package conclave.backup.repository;

import conclave.backup.store.DirectoryStore;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.Retries;
import conclave.fuzz.Samples;
import conclave.fuzz.Target;
import conclave.state.Lineage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The index of a backup repository. The first byte selects the layer that the input replaces. The
 * target adds the outer layers, so their checksums are right.
 */
public final class BackupIndex implements Target {
  private static final int FILE = 0;
  private static final int FRAMES_CONTENT = 1;
  private static final int RECORD = 2;

  private final Repository repository =
      new Repository(new DirectoryStore(Path.of("unused")), Encryption.NONE, Retries.BRIEF);

  @Override
  public List<byte[]> seeds() throws IOException {
    Lineage.Position position = new Lineage.Position(5, 9, new Lineage.Term(1, 0, 3));
    Head head = new Head(position, 8, 4, 2, List.of(6L));
    Index index =
        new Index(
            1,
            List.of(new Branch(1, 2, 0, 0, head), new Branch(2, 3, 1, 4, head)),
            List.of(
                new BackupFile(1, 1, BackupFile.COPY, 2, 2, 1000, 1000, 50, 40),
                new BackupFile(1, 2, BackupFile.RECEIVED_LOG, 2, 9, 2000, 3000, 50, 40),
                new BackupFile(2, 3, BackupFile.COPY, 7, 7, 4000, 4000, 50, 40)));
    byte[] record = Samples.encode(index::write);
    byte[] file = file(RECORD, record);
    // The file has one frame, after the magic number and its length, and an empty frame.
    byte[] content = Arrays.copyOfRange(file, 8, file.length - 12);
    return List.of(
        Samples.tagged(FILE, file),
        Samples.tagged(FRAMES_CONTENT, content),
        Samples.tagged(RECORD, record));
  }

  private static byte[] file(int layer, byte[] bytes) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    if (layer == FILE) {
      file.write(bytes);
    } else if (layer == FRAMES_CONTENT) {
      try (OutputStream frames = new Frames.Output(file)) {
        frames.write(bytes);
      }
    } else {
      try (RecordWriter out = new RecordWriter(file, Encryption.NONE)) {
        out.finish(RecordType.INDEX, record -> record.writeRaw(bytes, 0, bytes.length));
      }
    }
    return file.toByteArray();
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    if (input.length == 0) {
      return false;
    }
    byte[] file = file(input[0], Arrays.copyOfRange(input, 1, input.length));
    try {
      describe(repository.decode(new ObjectStore.Version(file, "")).index());
      return true;
    } catch (RefusedBackupException refusal) {
      return false;
    }
  }

  /** Asks what the commands ask before they read any other file. */
  private static void describe(Index index) {
    index.currentBranch();
    index.files().forEach(BackupFile::name);
    index.periods().forEach(Period::text);
    for (Branch branch : index.branches()) {
      branch.text();
      index.lostEnd(branch);
      index.isRestorableToItsEnd(branch.number());
    }
  }
}
