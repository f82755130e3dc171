package conclave.backup.repository;

import conclave.backup.store.DirectoryStore;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.Retries;
import conclave.backup.store.RetryingStore;
import conclave.backup.store.UnreadableFileException;
import conclave.protocol.MalformedRecordException;
import conclave.server.loop.Tokens;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of a repository in a store. Thread-safe, and other processes may write meanwhile. */
public final class Repository implements AutoCloseable {
  static final String INDEX = "index";

  private static final Logger LOG = LoggerFactory.getLogger(Repository.class);
  private static final int UPDATE_ATTEMPTS = 50;

  private final RetryingStore store;
  private final Encryption encryption;
  private final Retries retries;

  /** A change of the index, which may be applied more than once. */
  public interface Update {
    Index apply(Index index) throws IOException;
  }

  public Repository(ObjectStore store, Encryption encryption, Retries retries) {
    this.store = new RetryingStore(store, retries);
    this.retries = retries;
    this.encryption = encryption;
  }

  /** Whether a directory has files of a repository. */
  public static boolean isIn(Path directory) throws IOException {
    return Files.exists(directory.resolve(INDEX))
        || !new DirectoryStore(directory).list(BackupFile.FOLDER_PREFIX).isEmpty();
  }

  /** Reads the index, and creates it if the store has no repository yet. */
  public Index openOrCreate() throws IOException {
    for (int i = 0;
        i < UPDATE_ATTEMPTS && store.read(INDEX) == null && storedFiles().isEmpty();
        i++) {
      store.replace(INDEX, null, encode(Index.empty(Tokens.next())));
    }
    return index();
  }

  /** Reads the current index. */
  public Index index() throws IOException {
    return storedIndex().index();
  }

  /** The index, and the version that a replacement must name. */
  record StoredIndex(Index index, ObjectStore.Version version) {}

  StoredIndex storedIndex() throws IOException {
    try {
      return Confirmation.of(INDEX, retries, () -> decode(store.read(INDEX)));
    } catch (DamagedFileException e) {
      if (store.read(INDEX) == null && storedFiles().isEmpty()) {
        throw new NoRepositoryException(store);
      }
      throw e;
    }
  }

  /** Lists copies and logs, also those that the index lacks. Other programs' files are left out. */
  List<ObjectStore.Listed> storedFiles() throws IOException {
    return store.list(BackupFile.FOLDER_PREFIX).stream()
        .filter(file -> BackupFile.NAME.matcher(file.name()).matches())
        .toList();
  }

  /** Returns the files that the store lacks of those that a restore of a branch's head reads. */
  public List<String> missingForHead(int branch) throws IOException {
    Index index = index();
    List<BackupFile> copies = index.copies(branch);
    if (copies.isEmpty()) {
      return List.of();
    }
    BackupFile copy = copies.get(copies.size() - 1);
    Set<String> stored =
        storedFiles().stream().map(ObjectStore.Listed::name).collect(Collectors.toSet());
    return Stream.concat(Stream.of(copy), index.logsAfter(branch, copy.lastZxid()).stream())
        .map(BackupFile::name)
        .filter(name -> !stored.contains(name))
        .toList();
  }

  ObjectStore store() {
    return store;
  }

  /** A number that grows while the upload of a large file advances. */
  public long sentParts() {
    return store.sentParts();
  }

  StoredIndex decode(ObjectStore.@Nullable Version stored) throws IOException {
    if (stored == null) {
      throw new DamagedFileException(INDEX, "is missing");
    }
    try (RecordReader in =
        new RecordReader(INDEX, new ByteArrayInputStream(stored.bytes()), encryption)) {
      Index index = Index.read(in.next(RecordType.INDEX));
      in.finish();
      return new StoredIndex(index, stored);
    } catch (MalformedRecordException e) {
      throw new DamagedFileException(INDEX, "is malformed: " + e.getMessage());
    }
  }

  byte[] encode(Index index) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (RecordWriter out = new RecordWriter(bytes, encryption)) {
      out.finish(RecordType.INDEX, index::write);
    }
    return bytes.toByteArray();
  }

  /**
   * The outcome of an update.
   *
   * @param dropped the files that it has removed from the index
   */
  record Updated(Index after, List<BackupFile> dropped) {}

  /** The threads of this process take turns, because not every store has conditional writes. */
  synchronized Updated replaceIndex(Update update) throws IOException {
    // An attempt that seems to fail may have succeeded, with its answer lost.
    Set<BackupFile> dropped = new LinkedHashSet<>();
    for (int attempt = 0; attempt < UPDATE_ATTEMPTS; attempt++) {
      StoredIndex before = storedIndex();
      Index after = update.apply(before.index());
      dropped.addAll(before.index().without(after.files()).files());
      if (after.equals(before.index()) || store.replace(INDEX, before.version(), encode(after))) {
        return new Updated(after, dropped.stream().filter(file -> !after.lists(file)).toList());
      }
    }
    throw new IOException(
        "the index of " + store + " can't be replaced: its version never matches");
  }

  /** Changes the index atomically, and then deletes the files that it no longer lists. */
  public Index update(Update update) throws IOException {
    Updated updated = replaceIndex(update);
    discard(updated.dropped());
    return updated.after();
  }

  private void discard(List<BackupFile> files) {
    try {
      for (BackupFile file : files) {
        store.delete(file.name());
      }
    } catch (IOException e) {
      LOG.warn("Unused files stay in {} until it is pruned: {}", store, Failures.reason(e));
    }
  }

  /** Begins a local file for this repository. */
  public ContentWriter newFile(Path path, long repositoryId, long afterZxid) throws IOException {
    return new ContentWriter(path, encryption, repositoryId, afterZxid);
  }

  /** Uploads a file and lists it. Repeating the call is harmless. */
  public Index add(LocalFile local) throws IOException {
    BackupFile file = local.label().file();
    store.put(file.name(), local.path());
    Index index = update(before -> before.with(local.label()));
    if (!index.lists(file)) {
      discard(List.of(file));
    }
    return index;
  }

  /** Verifies the checksums of a stored file, and reads its label. */
  public Label verify(BackupFile file) throws IOException {
    return read(file.name(), ContentVisitor.NONE);
  }

  /** Verifies a local file, and reads its label. */
  public LocalFile readLocal(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return new LocalFile(
          path,
          new ContentReader(path.toString(), encryption, id -> true, ContentVisitor.NONE).read(in));
    }
  }

  /**
   * Reads and verifies a whole file. The visitor gets each record once.
   *
   * @throws DamagedFileException if repeated reads prove it
   * @throws UnreadableFileException if the store doesn't deliver this file
   */
  Label read(String name, ContentVisitor visitor) throws IOException {
    ContentReader reader =
        new ContentReader(
            name, encryption, id -> name.endsWith(HexFormat.of().toHexDigits(id)), visitor);
    return Confirmation.of(
        name,
        retries,
        () -> {
          try (InputStream in = store.open(name, 0)) {
            if (in == null) {
              throw new DamagedFileException(name, "is missing");
            }
            return reader.read(in);
          }
        });
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
