package conclave.server.capacity;

import conclave.server.activity.Limit;
import org.jspecify.annotations.Nullable;

/**
 * The state of one limit on this member.
 *
 * @param used &minus;1 if it isn't measured
 * @param most &minus;1 for no limit
 * @param refusals since the server's start
 * @param isRefusing whether it has refused a request in the last minute
 * @param filling null unless the limit will be reached soon
 */
public record LimitUse(
    LimitKey key,
    long used,
    long most,
    long refusals,
    boolean isRefusing,
    @Nullable Filling filling) {

  /**
   * @param growing null if no single path or prefix causes the growth
   */
  public record Filling(long secondsLeft, @Nullable Place growing) {}

  public boolean isNear() {
    return new Limit(key.limit(), most).isNear(used);
  }

  long percent() {
    return most > 0 ? (long) (100.0 * used / most) : 0;
  }
}
