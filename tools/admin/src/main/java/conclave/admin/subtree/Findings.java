package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import java.util.Iterator;

/** The znodes that a job can't make equal to their original, by path, in bounded memory. */
public final class Findings implements Iterable<Findings.Finding>, AutoCloseable {
  /** A znode, and a clause that says what is wrong with it. */
  public record Finding(String path, String reason) {}

  private final SortedRecords<Finding> records;

  Findings(Memory memory) {
    records =
        new SortedRecords<>(
            memory,
            (finding, out) -> {
              out.writeString(finding.path());
              out.writeString(finding.reason());
            },
            in -> new Finding(in.readString(), in.readString()));
  }

  void add(String path, String reason) {
    records.add(TreePaths.sortKey(path), new Finding(path, reason));
  }

  public int count() {
    return records.count();
  }

  @Override
  public Iterator<Finding> iterator() {
    return records.iterator();
  }

  @Override
  public void close() {
    records.close();
  }
}
