package conclave.server.loop;

/**
 * How the log thread combines transactions to batches and files.
 *
 * @param maxBatch the most transactions for one sync
 * @param flushDelayMs how long a batch may wait for further transactions, 0 for not at all
 * @param maxPollMs how long it waits for the next one
 * @param rollAfterBytes the size after which a new file begins, 0 or less for no limit
 * @param slowSyncMs the duration after which a sync is logged as slow
 */
public record LogOptions(
    int maxBatch, long flushDelayMs, long maxPollMs, long rollAfterBytes, long slowSyncMs) {}
