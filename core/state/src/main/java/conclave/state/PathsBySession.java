package conclave.state;

import static java.util.Objects.requireNonNull;

import conclave.keyspace.MappedList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Paths that were captured under the lock, and can be read without it.
 *
 * @param retainedBytes what they keep alive after the state has dropped it
 */
public record PathsBySession(Map<Long, List<String>> paths, LongSupplier retainedBytes) {
  /** Each path is built when it is read, because the tree stores a parent's name only once. */
  static PathsBySession ofEphemerals(Tree tree) {
    Map<Long, List<String>> paths = new TreeMap<>();
    List<Znode[]> all = new ArrayList<>();
    for (long owner : tree.ephemeralOwners()) {
      Znode[] owned = requireNonNull(tree.ephemeralsOf(owner)).toArray();
      all.add(owned);
      paths.put(owner, new MappedList<>(Arrays.asList(owned), Znode::path));
    }
    Garbage garbage = tree.garbage;
    return new PathsBySession(
        paths,
        garbage.retainedBy(
            () -> all.stream().flatMap(Arrays::stream).mapToLong(garbage::bytesOf).sum(),
            (long) Znode.REFERENCE_BYTES * tree.ephemeralCount()));
  }

  /** Moves the paths of another capture into this one, and returns their sum. */
  public PathsBySession absorb(PathsBySession other) {
    other.paths.forEach((session, more) ->
        paths.merge(
            session,
            more,
            (own, added) -> {
              own.addAll(added);
              return own;
            }));
    LongSupplier ofOther = other.retainedBytes;
    return new PathsBySession(paths, () -> retainedBytes.getAsLong() + ofOther.getAsLong());
  }
}
