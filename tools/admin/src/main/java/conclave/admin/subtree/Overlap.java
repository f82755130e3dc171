package conclave.admin.subtree;

import conclave.protocol.Stat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds out whether two subtrees share znodes, whatever their servers are called. */
final class Overlap {
  private static final int ROUNDS = 5;

  private Overlap() {}

  static boolean exists(Place source, Place destination) {
    String top = source.top();
    if (!TreePaths.contains(top, destination.top())
        && !TreePaths.contains(destination.top(), top)) {
      return false;
    }
    Optional<Stat> here = stat(source, top);
    Optional<Stat> there = stat(destination, top);
    return here.isPresent()
        && there.isPresent()
        && here.get().czxid() == there.get().czxid()
        && here.get().ctimeMs() == there.get().ctimeMs()
        && IntStream.range(0, ROUNDS).allMatch(round -> sharesZxids(source, destination));
  }

  private static Optional<Stat> stat(Place place, String path) {
    Futures.await(place.session().client().sync(path));
    return Futures.await(place.session().find(path)).map(Znode::stat);
  }

  /**
   * All roots have the same creation, and so have the znodes of a restored backup. But only within
   * one ensemble does a refused transaction at one side also take a zxid at the other.
   */
  private static boolean sharesZxids(Place source, Place destination) {
    long before = source.currentZxid();
    Trial.errorOf(destination.session(), List.of(), source.top());
    long between = destination.currentZxid();
    return before <= between && between <= source.currentZxid();
  }
}
