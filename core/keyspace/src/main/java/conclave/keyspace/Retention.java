package conclave.keyspace;

/** How much history the leader keeps while memory lasts. */
public sealed interface Retention {
  Retention DEFAULT = new UnlessClientsCompact(600_000);

  /** The time for which a revision is kept at least. */
  long periodMs();

  /** Keeps the revisions of a period; while a client compacts by itself, keeps all. */
  record UnlessClientsCompact(long periodMs) implements Retention {}

  /** Keeps the revisions of a period, like etcd's mode {@code periodic}. */
  record Periodic(long periodMs) implements Retention {}

  /**
   * Keeps a number of revisions before the current one, like etcd's mode {@code revision}, and at
   * least those of five minutes.
   */
  record Revisions(long count) implements Retention {
    /** etcd counts revisions at this interval, and its clients rely on reading those in between. */
    @Override
    public long periodMs() {
      return 5 * 60_000;
    }
  }

  /** Leaves compactions to clients, like etcd by default. */
  record All() implements Retention {
    @Override
    public long periodMs() {
      return Long.MAX_VALUE;
    }
  }
}
