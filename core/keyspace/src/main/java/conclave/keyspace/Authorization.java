package conclave.keyspace;

import conclave.keyspace.Permission.Type;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a user may execute one request. Unlike in some versions of etcd, that includes
 * nested transactions, previous values and the keys of leases.
 */
final class Authorization {
  private final Keyspace keyspace;
  private final Grants grants;

  private Authorization(Keyspace keyspace, Grants grants) {
    this.keyspace = keyspace;
    this.grants = grants;
  }

  /**
   * Returns why a request is refused, or null.
   *
   * @param user empty for a client without a user; null for a member, which may do everything
   */
  static @Nullable Refusal check(Keyspace keyspace, @Nullable String user, Request request) {
    Auth auth = keyspace.auth();
    if (user == null || !auth.isEnabled() || auth.isAdmin(user)) {
      return null;
    }
    if (user.isEmpty()) {
      return Refusal.EMPTY_USER;
    }
    Grants grants = auth.grantsOf(user);
    return grants != null && new Authorization(keyspace, grants).permits(request)
        ? null
        : Refusal.PERMISSION_DENIED;
  }

  private boolean permits(Request request) {
    if (request instanceof Request.Operation operation) {
      return permits(operation);
    }
    if (request instanceof Request.LeaseRevoke revoke) {
      return mayWriteKeysOf(revoke.id());
    }
    return request instanceof Request.LeaseGrant;
  }

  private boolean permits(Request.Operation operation) {
    if (operation instanceof Request.Range range) {
      return may(Type.READ, range.range());
    }
    if (operation instanceof Request.Put put) {
      KeyRange key = KeyRange.of(put.key());
      return may(Type.WRITE, key)
          && (!put.previous() || may(Type.READ, key))
          && (put.lease() == 0 || mayWriteKeysOf(put.lease()));
    }
    if (operation instanceof Request.DeleteRange delete) {
      return may(Type.WRITE, delete.range())
          && (!delete.previous() || may(Type.READ, delete.range()));
    }
    return !(operation instanceof Request.Txn txn)
        || txn.compares().stream().allMatch(compare -> may(Type.READ, compare.range()))
            && txn.success().stream().allMatch(this::permits)
            && txn.failure().stream().allMatch(this::permits);
  }

  private boolean may(Type type, KeyRange range) {
    return grants.cover(type, range);
  }

  /** Otherwise a user could delete keys of others by attaching a key to their lease. */
  private boolean mayWriteKeysOf(long lease) {
    return grants.coverAll(Type.WRITE, keyspace.keysOfLease(lease));
  }
}
