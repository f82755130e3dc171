package conclave.state;

/**
 * Limits and use of quotas for metrics.
 *
 * @param countLimit the hard limit of znodes, else the soft one, else -1; likewise {@code
 *     bytesLimit}
 * @param count of znodes at and below the path; likewise {@code bytes}
 */
public record QuotaUse(long countLimit, long bytesLimit, long count, long bytes) {

  QuotaUse plus(QuotaUse other) {
    return new QuotaUse(
        countLimit + other.countLimit,
        bytesLimit + other.bytesLimit,
        count + other.count,
        bytes + other.bytes);
  }
}
