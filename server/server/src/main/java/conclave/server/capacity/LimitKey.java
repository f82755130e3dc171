package conclave.server.capacity;

import conclave.protocol.tenant.TenantLimit;
import java.util.Set;

/**
 * Identifies a limit.
 *
 * @param name of its owner; empty for the tree and the keys
 * @param limit as an operator sets it
 */
public record LimitKey(Owner owner, String name, String limit) {
  public static final LimitKey TREE = new LimitKey(Owner.TREE, "", "maxTreeBytes");
  public static final LimitKey KEYS = new LimitKey(Owner.KEYS, "", "etcdQuotaBackendBytes");

  /**
   * Stands for all limits on sessions, watches and ephemerals, which have one count of refusals.
   */
  public static final String CLIENTS = "clients";

  private static final Set<String> OF_SIZES =
      Set.of(TenantLimit.BYTES.key(), TenantLimit.ENTRIES.key());

  /** What a limit applies to. */
  public enum Owner {
    TREE,
    KEYS,
    /** A large branch of a full tree. */
    BRANCH,
    TENANT,
    QUOTA,
    CLIENT_QUOTA
  }

  public static LimitKey ofBranch(String path) {
    return new LimitKey(Owner.BRANCH, path, TREE.limit);
  }

  /** Whether each member counts for its own clients. */
  public boolean isOfMember() {
    return owner == Owner.CLIENT_QUOTA || owner == Owner.TENANT && !OF_SIZES.contains(limit);
  }
}
