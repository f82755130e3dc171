package conclave.keyspace;

/**
 * A lease. How long it has left is known only to the leader, in {@link LeaseExpiry}.
 *
 * @param ttlSeconds the granted time to live
 */
public record Lease(long id, long ttlSeconds) implements Comparable<Lease> {

  /** The position of a lease in a {@link SortedTree}. */
  static Comparable<Lease> at(long id) {
    return other -> Long.compare(id, other.id);
  }

  @Override
  public int compareTo(Lease other) {
    return Long.compare(id, other.id);
  }

  long digest() {
    return KeyValue.mix(KeyValue.mix(2, id), ttlSeconds);
  }
}
