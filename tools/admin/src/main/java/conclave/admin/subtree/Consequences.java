package conclave.admin.subtree;

import static java.util.Objects.requireNonNull;

import conclave.admin.memory.Memory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects what an application finds changed in a copy: zxids, versions and kinds of znodes. */
final class Consequences implements AutoCloseable {
  private final boolean isFromKeeper;
  private final Place destination;
  private final long destinationZxid;
  private final Findings locks;
  private final Findings versions;
  private final Findings kinds;
  private long highestZxid;
  private String latestPath = "";

  Consequences(Place source, Place destination) {
    this.isFromKeeper = source.session().isKeeper();
    this.destination = destination;
    this.destinationZxid = destination.currentZxid();
    Memory memory = destination.session().memory();
    this.locks = new Findings(memory);
    this.versions = new Findings(memory);
    this.kinds = new Findings(memory);
  }

  /** Notes any readable znode of the source. */
  void addZxids(Znode original) {
    if (original.lastZxid() > highestZxid) {
      highestZxid = original.lastZxid();
      latestPath = original.path();
    }
    // A lock is an ephemeral while it is held, and afterwards a parent that has lost children.
    boolean mayBeLock =
        original.isEphemeral()
            || original.counter() > requireNonNull(original.stat()).numChildren();
    if (mayBeLock && original.lastZxid() > destinationZxid) {
      addLock(original.path(), original.lastZxid());
    }
  }

  private void addLock(String path, long zxid) {
    locks.add(path, "has reached zxid " + zxid + " at the source");
  }

  /**
   * @param copy null if the plan creates it
   */
  void addVersion(Znode original, @Nullable Znode copy, boolean setsData) {
    int before = requireNonNull(original.stat()).version();
    int after = copy == null ? 0 : requireNonNull(copy.stat()).version() + (setsData ? 1 : 0);
    if (before != after) {
      versions.add(original.path(), "version %s becomes %s".formatted(before, after));
    }
  }

  void addKind(Znode original, Znode copy) {
    kinds.add(original.path(), Kinds.difference(original, copy));
  }

  /** Returns the warnings, after the last znode. */
  List<Warning> finish() {
    List<Warning> all = new ArrayList<>();
    // Within one ensemble, a znode may have changed since the first zxid was read.
    long zxid = destination.currentZxid();
    if (highestZxid > zxid) {
      if (locks.count() == 0) {
        addLock(latestPath, highestZxid);
      }
      all.add(
          new Warning(
              "fencingTokens",
              ("Fencing tokens fall from %s to %s, because they are zxids. A resource that has seen"
                      + " a higher token refuses the new holder of a lock.")
                  .formatted(highestZxid, zxid),
              advice(
                  "tokens growing", "stop all old holders, and reset the token in each resource"),
              locks));
    }
    if (versions.count() > 0) {
      all.add(
          new Warning(
              "versions",
              "Versions aren't copied. That breaks applications that store or compare them, as"
                  + " ClickHouse does for a table's metadata.",
              advice("versions", "let the application create these znodes again"),
              versions));
    }
    if (kinds.count() > 0) {
      all.add(
          new Warning(
              "kinds",
              "Some kinds of znodes aren't kept. The servers never delete the persistent copy of a"
                  + " container or of a znode with a TTL.",
              "Delete existing copies of these znodes first. TTLs need extendedTypesEnabled=true at the destination.",
              kinds));
    }
    return List.copyOf(all);
  }

  private String advice(String kept, String otherwise) {
    return isFromKeeper
        ? "No move from Keeper keeps %s, so %s.".formatted(kept, otherwise)
        : "To keep %s, move the whole ensemble with `conclave backup create` and `conclave restore`. Otherwise %s."
            .formatted(kept, otherwise);
  }

  @Override
  public void close() {
    locks.close();
    versions.close();
    kinds.close();
  }
}
