package conclave.keyspace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to a {@link Request}, one record for each kind. */
public sealed interface Reply {

  /** The revision for the header of the answer. */
  default long revision() {
    return 0;
  }

  /**
   * Keys and their number.
   *
   * @param revision the revision for the reply's header; in a transaction, counts its changes so
   *     far
   * @param more whether {@link Request.Range#limit} has cut off keys
   * @param count the number of keys in the range, regardless of limit and filter
   */
  record Range(long revision, List<KeyValue> kvs, boolean more, long count) implements Reply {}

  record Put(long revision, @Nullable KeyValue previous) implements Reply {}

  record DeleteRange(long revision, long deleted, List<KeyValue> previous) implements Reply {}

  /**
   * The result of a transaction.
   *
   * @param revision 0 for a transaction inside another, whose header is empty in etcd
   * @param replies one for each executed operation
   */
  record Txn(long revision, boolean succeeded, List<Reply> replies) implements Reply {}

  /** The granted time to live may be longer than the requested one. */
  record LeaseGrant(long revision, long id, long ttlSeconds) implements Reply {}

  /** Compacted, or a lease is revoked. */
  record Done(long revision) implements Reply {}

  record Refused(Refusal refusal) implements Reply {}
}
