package conclave.keyspace;

/** How much history the leader keeps while memory lasts. */
public sealed interface Retention {
  Retention DEFAULT = new UnlessClientsCompact(600_000);

  /** Keeps the revisions of a period; while a client compacts by itself, keeps all. */
  record UnlessClientsCompact(long periodMs) implements Retention {}

  /** Keeps the revisions of a period, like etcd's mode {@code periodic}. */
  record Periodic(long periodMs) implements Retention {}

  /**
   * Keeps a number of revisions before the current one, like etcd's mode {@code revision}, and at
   * least those of five minutes.
   */
  record Revisions(long count) implements Retention {}

  /** Leaves compactions to clients, like etcd by default. */
  record All() implements Retention {}
}
