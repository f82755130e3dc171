package conclave.backup.repository;

import conclave.backup.store.ObjectStore;
import conclave.backup.store.UnreadableFileException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the index from the labels of the files. Deletes nothing, and removes a file from the
 * index only if it is proven to be damaged or missing.
 */
public final class Reindexing {
  private final Repository repository;
  private final Consumer<String> problems;

  /** What the old index knows, by the file's name. */
  private final Map<String, Label> listed = new HashMap<>();

  private int unreadableFiles;

  /**
   * The outcome.
   *
   * @param unreadableFiles how many files the store didn't deliver
   */
  public record Result(Index index, int unreadableFiles) {}

  private Reindexing(Repository repository, Consumer<String> problems) {
    this.repository = repository;
    this.problems = problems;
  }

  /**
   * Rebuilds and stores the index.
   *
   * @param problems receives a line for each file that is left out or unchecked
   */
  public static Result run(Repository repository, Consumer<String> problems) throws IOException {
    return new Reindexing(repository, problems).run();
  }

  private Result run() throws IOException {
    Index old = null;
    ObjectStore.Version version;
    try {
      Repository.StoredIndex stored = repository.storedIndex();
      old = stored.index();
      version = stored.version();
    } catch (DamagedFileException e) {
      version = repository.store().read(Repository.INDEX);
    }
    Index index = rebuild(old);
    store(index, version);
    return new Result(index, unreadableFiles);
  }

  private Index rebuild(@Nullable Index old) throws IOException {
    Index index = null;
    if (old != null) {
      index = old.withoutFiles();
      for (BackupFile file : old.files()) {
        listed.put(
            file.name(),
            new Label(old.repositoryId(), old.branch(file.branch()).orElseThrow(), file));
      }
    }
    for (String name : names()) {
      try {
        Label label = labelOf(name);
        index = (index == null ? Index.empty(label.repositoryId()) : index).with(label);
      } catch (RefusedBackupException | UnreadableFileException e) {
        problems.accept("Left out: " + e.getMessage());
      }
    }
    if (index == null || index.files().isEmpty()) {
      String text = repository + " has no readable file. Nothing was changed.";
      throw unreadableFiles > 0 ? new IOException(text) : new RefusedBackupException(text);
    }
    for (BackupFile file : old == null ? List.<BackupFile>of() : old.files()) {
      index = index.completeAt(file.branch(), file.lastZxid(), file.completeMs());
    }
    return index;
  }

  /** A listing may omit files for a moment, so the old index and a second listing add to it. */
  private Set<String> names() throws IOException {
    Set<String> names = new TreeSet<>(listed.keySet());
    for (int i = 0; i < 2; i++) {
      repository.storedFiles().forEach(file -> names.add(file.name()));
    }
    names.removeIf(BackupFile::isUnfinished);
    return names;
  }

  private Label labelOf(String name) throws IOException {
    try {
      Label label = repository.read(name, ContentVisitor.NONE);
      if (!label.file().name().equals(name)) {
        throw new DamagedFileException(name, "was renamed from " + label.file().name());
      }
      return label;
    } catch (RefusedBackupException | UnreadableFileException e) {
      unreadableFiles += e instanceof UnreadableFileException ? 1 : 0;
      Label known = listed.get(name);
      if (known == null || e instanceof DamagedFileException) {
        throw e;
      }
      problems.accept("Kept unchecked: " + e.getMessage());
      return known;
    }
  }

  private void store(Index index, ObjectStore.@Nullable Version expected) throws IOException {
    byte[] bytes = repository.encode(index);
    // The first attempt may only find out which conditional writes the store has.
    for (int attempt = 0; attempt < 2; attempt++) {
      if (repository.store().replace(Repository.INDEX, expected, bytes)) {
        return;
      }
    }
    // An attempt whose answer was lost has succeeded.
    ObjectStore.Version found = repository.store().read(Repository.INDEX);
    if (found == null || !Arrays.equals(found.bytes(), bytes)) {
      throw new RefusedBackupException(
          "The index has changed meanwhile. Stop \"backup follow\" first.");
    }
  }
}
