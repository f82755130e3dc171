package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import java.util.Iterator;

/** Znodes in the order of a {@link TreeWalk}, in bounded memory. Add all before you iterate. */
public final class SortedZnodes implements Iterable<Znode>, AutoCloseable {
  private final SortedRecords<Znode> records;

  public SortedZnodes(Memory memory) {
    records = new SortedRecords<>(memory, Znode::write, Znode::read);
  }

  public void add(Znode znode) {
    records.add(TreePaths.sortKey(znode.path()), znode);
  }

  public int count() {
    return records.count();
  }

  @Override
  public Iterator<Znode> iterator() {
    return records.iterator();
  }

  @Override
  public void close() {
    records.close();
  }
}
