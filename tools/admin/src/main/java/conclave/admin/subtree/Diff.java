package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import conclave.protocol.Paths;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The znodes in which two subtrees differ by presence or data, sorted by their paths as text. */
public final class Diff implements Iterable<Diff.Difference>, AutoCloseable {
  /** A path relative to the tops, with null for the side that lacks it. */
  public record Difference(String path, @Nullable Znode left, @Nullable Znode right) {}

  private final SortedRecords<Difference> differences;

  public Diff(Memory memory) {
    differences =
        new SortedRecords<>(
            memory,
            (difference, out) -> {
              out.writeString(difference.path());
              Change.writeIfPresent(difference.left(), out);
              Change.writeIfPresent(difference.right(), out);
            },
            in ->
                new Difference(
                    in.readString(), Change.readIfPresent(in), Change.readIfPresent(in)));
  }

  /**
   * @param unreadable receives the paths of the znodes that count as missing for that reason
   * @return a znode that changed during the comparison, or null
   */
  public @Nullable String compare(
      TreeSession session, String left, String right, Consumer<String> unreadable) {
    try (ZnodeReader lefts = ZnodeReader.ofAll(session, left);
        ZnodeReader rights = ZnodeReader.ofAll(session, right)) {
      Pairs.join(
          readable(lefts, unreadable).moved(left, Paths.ROOT),
          readable(rights, unreadable).moved(right, Paths.ROOT),
          (path, first, second) -> {
            if (first == null || second == null || !Arrays.equals(first.data(), second.data())) {
              differences.add(path, new Difference(path, first, second));
            }
          });
      return lefts.changedPath() == null ? rights.changedPath() : lefts.changedPath();
    }
  }

  private static Pairs.Source readable(ZnodeReader reader, Consumer<String> unreadable) {
    return () -> {
      Znode znode = reader.next();
      for (; znode != null && !znode.hasData(); znode = reader.next()) {
        unreadable.accept(znode.path());
      }
      return znode;
    };
  }

  public boolean isEmpty() {
    return differences.count() == 0;
  }

  @Override
  public Iterator<Difference> iterator() {
    return differences.iterator();
  }

  @Override
  public void close() {
    differences.close();
  }
}
