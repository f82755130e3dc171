package conclave.server.capacity;

import conclave.protocol.Paths;
import conclave.report.Api;
import conclave.server.activity.Names;

/** Decides which names a reader may see. */
public interface Disclosure {
  Disclosure NOTHING = place -> Names.MORE;

  /** Returns a path or prefix up to its first hidden name, which {@link Names#MORE} replaces. */
  String shown(Place place);

  /** Returns the name of a limit's owner, or {@link Names#MORE} if it is hidden. */
  default String nameOf(LimitKey key) {
    String name = key.name();
    if (key.owner() == LimitKey.Owner.BRANCH) {
      return shown(new Place(Api.ZNODES, name));
    }
    // The znodes of a quota repeat its path. Other names are for readers that may list the root.
    String proof = name.startsWith("/") ? Paths.QUOTA + name : Paths.ZOOKEEPER;
    return shown(new Place(Api.ZNODES, proof)).equals(proof) ? name : Names.MORE;
  }
}
