package conclave.etcd.host;

import conclave.etcd.values.EtcdVersions;
import conclave.keyspace.Limits;

/**
 * Settings of the port for etcd's clients.
 *
 * @param keyspace for reads; changes are limited by the leader
 * @param maxRequestBytes the maximum size of a request that changes something
 * @param maxStreams the maximum number of calls in progress on one connection
 * @param maxWatchers the maximum number of watchers on one connection
 * @param maxBytes the maximum size of requests in progress, of large replies that clients haven't
 *     taken, and of watchers, for all connections together
 * @param requestTimeoutMs the time in which a request must arrive after its first byte
 * @param progressIntervalMs the time without events after which a watcher that asks for progress
 *     notifications gets one
 * @param leaderTimeoutMs the time without a leader after which calls end that insist on one
 * @param idleTimeoutMs the time after which an HTTP/1.1 connection without a call is closed
 * @param statusVersion the version of etcd that {@code Status} reports
 * @param minPingIntervalMs a client with a call that pings more often is disconnected
 * @param tokenTtlMs the time without a use after which a token is refused
 */
public record EtcdOptions(
    Limits keyspace,
    int maxRequestBytes,
    int maxStreams,
    int maxWatchers,
    long maxBytes,
    long requestTimeoutMs,
    long progressIntervalMs,
    long leaderTimeoutMs,
    long idleTimeoutMs,
    String statusVersion,
    long minPingIntervalMs,
    long tokenTtlMs) {

  /** Longer than common clients keep an idle connection, so that they close it first. */
  private static final long IDLE_TIMEOUT_MS = 30 * 60_000;

  /** etcd's defaults; it has no limit for streams, watchers and memory. */
  public static final EtcdOptions DEFAULT =
      new EtcdOptions(
          Limits.DEFAULT, 1_572_864, 10_000, 100_000, 256 << 20, 30_000, 600_000, 3_000);

  /** With the default idle timeout, version, interval of pings and lifetime of tokens. */
  public EtcdOptions(
      Limits keyspace,
      int maxRequestBytes,
      int maxStreams,
      int maxWatchers,
      long maxBytes,
      long requestTimeoutMs,
      long progressIntervalMs,
      long leaderTimeoutMs) {
    this(
        keyspace,
        maxRequestBytes,
        maxStreams,
        maxWatchers,
        maxBytes,
        requestTimeoutMs,
        progressIntervalMs,
        leaderTimeoutMs,
        IDLE_TIMEOUT_MS,
        EtcdVersions.API,
        5_000,
        300_000);
  }

  /** The maximum size of a message: as in etcd, it is larger than that of a change. */
  public int maxMessageBytes() {
    return maxRequestBytes + (512 << 10);
  }
}
