package conclave.backup.repository;

import conclave.backup.store.UnreadableFileException;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Joins small logs, so that the index stays small and a restore reads few files. For one thread.
 */
public final class Merging {
  private static final int FILES_PER_MERGE = 16;
  private static final int LAST_LEVEL = 4;
  private static final long LARGE_BYTES = 32 << 20;

  private final Repository repository;
  private final Set<Long> unusableIds = new HashSet<>();

  public Merging(Repository repository) {
    this.repository = repository;
  }

  /** Returns consecutive logs of one level that are worth merging; empty if there are none. */
  public List<BackupFile> due(Index index, int branch) {
    List<BackupFile> run = new ArrayList<>();
    for (BackupFile log : index.logs(branch)) {
      if (!run.isEmpty()
          && (log.level() != run.get(0).level()
              || log.afterZxid() > run.get(run.size() - 1).lastZxid())) {
        run.clear();
      }
      if (log.level() >= LAST_LEVEL
          || log.contentBytes() >= LARGE_BYTES
          || unusableIds.contains(log.id())) {
        run.clear();
        continue;
      }
      run.add(log);
      if (run.size() == FILES_PER_MERGE
          || run.stream().mapToLong(BackupFile::contentBytes).sum() >= LARGE_BYTES) {
        return run;
      }
    }
    return List.of();
  }

  /**
   * Replaces the result of {@link #due} by one file, and returns the new index.
   *
   * @param scratch the name for a local file
   * @throws DamagedFileException if a log is damaged; later merges leave it out
   * @throws UnreadableFileException likewise
   */
  public Index merge(Index index, List<BackupFile> logs, Path scratch) throws IOException {
    BackupFile first = logs.get(0);
    try (ContentWriter out = repository.newFile(scratch, index.repositoryId(), first.afterZxid())) {
      Branch end = null;
      for (BackupFile log : logs) {
        try {
          end = append(log, end == null ? first.afterZxid() : end.head().zxid(), out);
        } catch (DamagedFileException | UnreadableFileException e) {
          Index current = repository.index();
          if (!current.lists(log)) {
            return current;
          }
          unusableIds.add(log.id());
          throw e;
        }
      }
      long timeMs = logs.stream().mapToLong(BackupFile::timeMs).max().orElseThrow();
      try (LocalFile merged =
          out.finish(Objects.requireNonNull(end), first.level() + 1, timeMs, timeMs)) {
        return repository.add(merged);
      }
    }
  }

  private Branch append(BackupFile log, long afterZxid, ContentWriter out) throws IOException {
    return repository
        .read(
            log.name(),
            body -> {
              if (log.afterZxid() == afterZxid
                  || LoggedTxn.read(new JuteReader(body)).zxid() > afterZxid) {
                out.transaction(body);
              }
            })
        .branch();
  }
}
