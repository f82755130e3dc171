package conclave.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All leases, and the keys that are attached to them.
 *
 * @param digest the sum of the leases' digests
 */
record Leases(SortedTree<Lease> tree, SortedTree<Attachment> attachments, long digest) {
  static final Leases EMPTY = new Leases(SortedTree.empty(), SortedTree.empty(), 0);

  /** The estimated memory of a lease, with its timer in the leader's {@link LeaseExpiry}. */
  private static final int LEASE_BYTES = 176;

  private static final int ATTACHMENT_BYTES = 32;

  /** A key of a lease. */
  record Attachment(long lease, byte[] key) implements Comparable<Attachment> {
    @Override
    public int compareTo(Attachment other) {
      int order = Long.compare(lease, other.lease);
      return order != 0 ? order : Arrays.compareUnsigned(key, other.key);
    }
  }

  @Nullable Lease get(long id) {
    return tree.find(Lease.at(id));
  }

  long sizeBytes() {
    return (long) LEASE_BYTES * tree.size() + (long) ATTACHMENT_BYTES * attachments.size();
  }

  Leases with(Lease lease) {
    return new Leases(tree.with(lease), attachments, digest + lease.digest());
  }

  /** Removes a lease and the attachments of its keys. */
  Leases without(Lease lease) {
    int index = tree.indexOf(lease);
    return new Leases(
        tree.without(index, index + 1),
        attachments.without(firstOf(lease.id()), endOf(lease.id())),
        digest - lease.digest());
  }

  /** Detaches keys, given in ascending order, from their leases. */
  Leases detach(List<KeyValue> kvs, Runnable step) {
    if (attachments.size() == 0) {
      return this;
    }
    List<Attachment> detached = new ArrayList<>();
    for (KeyValue kv : kvs) {
      step.run();
      if (kv.lease() != 0) {
        detached.add(new Attachment(kv.lease(), kv.key()));
      }
    }
    if (detached.isEmpty()) {
      return this;
    }
    // The sort is stable, so the keys of each lease stay in order.
    detached.sort((one, other) -> {
      step.run();
      return Long.compare(one.lease, other.lease);
    });
    return new Leases(tree, attachments.withoutAll(detached, removed -> step.run()), digest);
  }

  /** Moves a key from one lease to another; 0 stands for none. */
  Leases attach(byte[] key, long from, long to) {
    if (from == to) {
      return this;
    }
    SortedTree<Attachment> changed = attachments;
    if (from != 0) {
      int index = changed.indexOf(new Attachment(from, key));
      changed = changed.without(index, index + 1);
    }
    if (to != 0) {
      changed = changed.with(new Attachment(to, key));
    }
    return new Leases(tree, changed, digest);
  }

  /** The keys of a lease in their order, as a view. */
  List<byte[]> keysOf(long id) {
    return new MappedList<>(attachments.list(firstOf(id), endOf(id)), Attachment::key);
  }

  private int firstOf(long id) {
    return attachments.indexOf(other -> id > other.lease ? 1 : -1);
  }

  private int endOf(long id) {
    return attachments.indexOf(other -> id >= other.lease ? 1 : -1);
  }
}
