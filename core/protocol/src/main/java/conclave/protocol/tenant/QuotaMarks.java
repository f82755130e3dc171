package conclave.protocol.tenant;

/**
 * The keys with which Conclave's tools mark the hard limits of a quota, with the value 1. A marked
 * limit is always enforced. Others follow {@code enforceQuota}, so no upgrade begins to refuse.
 */
public final class QuotaMarks {
  public static final String COUNT = "enforceCount";
  public static final String BYTES = "enforceBytes";

  private QuotaMarks() {}
}
