package conclave.report;

import conclave.report.json.OmitNull;
import conclave.report.json.SnakeCase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code sizes}.
 *
 * @param historyBytes of all keys; 0 in an answer about znodes
 * @param sizes the largest first
 */
@SnakeCase
public record SizeList(boolean serving, long historyBytes, List<Size> sizes) {
  /**
   * A subtree of znodes, or the keys with a prefix.
   *
   * @param bytes approximate memory
   * @param historyBytes an estimate; only for keys, in the answer to {@code sizes}
   * @param changes since up to three earlier times, the latest first; only in {@link Lists}
   * @param tenant the one that has all of it; only in the answer to {@code sizes}
   */
  public record Size(
      Api api,
      String path,
      long count,
      long bytes,
      @OmitNull @Nullable Long historyBytes,
      @OmitNull @Nullable List<Change> changes,
      @OmitNull @Nullable String tenant) {
    public long historyBytesOrZero() {
      return historyBytes == null ? 0 : historyBytes;
    }
  }

  /** The growth within so many seconds; negative if the subtree has shrunk. */
  public record Change(long seconds, long count, long bytes) {}
}
