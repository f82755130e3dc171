package conclave.console.ensemble;

import conclave.admin.member.QueriedServer;
import conclave.protocol.status.Figure;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The growth of a member's counters between two samples.
 *
 * @param before null at its first sample
 */
record MemberGrowth(@Nullable QueriedServer before, QueriedServer now) {
  /** Sums the counters that the member has, and hasn't reset; -1 without any. */
  long of(Figure... counters) {
    return known(
        Stream.of(counters)
            .mapToLong(counter ->
                before == null || before.figure(counter) < 0
                    ? -1
                    : now.figure(counter) - before.figure(counter)));
  }

  static long sum(List<MemberGrowth> members, Figure... counters) {
    return known(members.stream().mapToLong(member -> member.of(counters)));
  }

  private static long known(LongStream growths) {
    return growths.filter(growth -> growth >= 0).reduce(Long::sum).orElse(-1);
  }

  static @Nullable Double ratio(long sum, long count) {
    return sum < 0 || count <= 0 ? null : Math.round(1000.0 * sum / count) / 1000.0;
  }
}
