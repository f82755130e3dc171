package conclave.state;

/**
 * Limits and use of quotas for metrics.
 *
 * @param countLimit the hard limit of znodes, else the soft one, else -1; likewise {@code
 *     bytesLimit}
 * @param count of znodes at and below the path; likewise {@code bytes}
 * @param isIgnored whether it has a hard limit that this server doesn't enforce
 */
public record QuotaUse(
    long countLimit, long bytesLimit, long count, long bytes, boolean isIgnored) {

  QuotaUse plus(QuotaUse other) {
    return new QuotaUse(
        sum(countLimit, other.countLimit),
        sum(bytesLimit, other.bytesLimit),
        count + other.count,
        bytes + other.bytes,
        isIgnored || other.isIgnored);
  }

  private static long sum(long limit, long other) {
    return limit < 0 || other < 0 ? Math.max(limit, other) : limit + other;
  }
}
