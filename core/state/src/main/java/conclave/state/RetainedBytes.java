package conclave.state;

import java.util.function.LongSupplier;

/**
 * The memory that captured references keep alive after the state has dropped it. Data that is still
 * in the state costs nothing more. Needs no lock; one thread uses it at a time.
 */
final class RetainedBytes implements LongSupplier {
  private static final long LEAST_STEP_BYTES = 256 << 10;

  private final LongSupplier droppedBytes;
  private final LongSupplier count;
  private final long stepBytes;
  private final long droppedAtCapture;
  private long droppedAtCount;
  private long bytes;

  /**
   * @param droppedBytes all that the state has ever dropped
   * @param count examines the references, and may count an object several times
   * @param referenceBytes their size; a count is repeated only after the state has dropped as much
   */
  RetainedBytes(LongSupplier droppedBytes, LongSupplier count, long referenceBytes) {
    this.droppedBytes = droppedBytes;
    this.count = count;
    this.stepBytes = Math.max(LEAST_STEP_BYTES, referenceBytes);
    this.droppedAtCapture = droppedBytes.getAsLong();
    this.droppedAtCount = droppedAtCapture;
  }

  @Override
  public long getAsLong() {
    long dropped = droppedBytes.getAsLong();
    if (dropped - droppedAtCount >= stepBytes) {
      droppedAtCount = dropped;
      bytes = Math.min(count.getAsLong(), dropped - droppedAtCapture);
    }
    return bytes;
  }
}
