package conclave.admin.subtree;

import conclave.client.Outcome;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.ErrorCode;
import conclave.protocol.Extensions;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Reply;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;

/** Whether a copy keeps containers and TTLs. */
public enum Kinds {
  MAKE_PERSISTENT,
  KEEP;

  /** Returns the znode as the copy creates it. */
  Znode applyTo(Znode original) {
    return this == KEEP ? original : original.withOwner(0);
  }

  /** Describes the different kinds of two znodes. */
  static String difference(Znode original, Znode copy) {
    return "%s at the source, but %s at the destination".formatted(text(original), text(copy));
  }

  private static String text(Znode znode) {
    if (EphemeralOwner.isTtl(znode.owner(), true)) {
      return "a znode with a TTL of " + EphemeralOwner.ttlMs(znode.owner()) + " ms";
    }
    return EphemeralOwner.isContainer(znode.owner()) ? "a container" : "persistent";
  }

  /** Refuses servers that hide kinds: a copy could neither read nor verify them. */
  static void requireVisible(TreeSession session, String side) {
    if (!areVisible(session)) {
      throw hidden(side);
    }
  }

  private static boolean areVisible(TreeSession session) {
    return Futures.await(session.client().getData(Extensions.PATH))
                .map(node -> Extensions.announcedBy(new Reply.OfData(node.data(), node.stat())))
            instanceof Outcome.Done<Set<OpCode>> announced
        && announced.orThrow().contains(OpCode.GET_OWNER);
  }

  static SubtreeException hidden(String side) {
    return new SubtreeException(
        SubtreeException.Kind.FORBIDDEN,
        "--keep-kinds needs Conclave 0.5.0 or later at the %s. Other servers don't reveal containers and TTLs."
            .formatted(side));
  }

  /** Refuses a plan that creates a znode with a TTL on servers that have none. */
  static void requireTtls(Place destination, Plan plan) {
    boolean hasTtls =
        StreamSupport.stream(plan.spliterator(), false)
            .anyMatch(each ->
                each.has(Action.CREATE) && EphemeralOwner.isTtl(each.wanted().owner(), true));
    // Servers check the kind before the parent and its ACL.
    String path = Paths.child(destination.top(), "conclave-probe");
    Write probe = new Write.Create(path, null, CreateMode.PERSISTENT_WITH_TTL, Acl.OPEN, 1);
    if (hasTtls
        && Trial.errorOf(destination.session(), List.of(probe), path) == ErrorCode.UNIMPLEMENTED) {
      throw new SubtreeException(
          SubtreeException.Kind.FORBIDDEN,
          "Nothing was changed: the destination refuses znodes with a TTL. Set"
              + " extendedTypesEnabled=true on all its members, or omit --keep-kinds.");
    }
  }
}
