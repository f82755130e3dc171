package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicaContextTest {

  /** The largest gap is less than three times the average. */
  @Test
  void spreadsConsecutiveNumbers() {
    long[] sorted =
        LongStream.range(7, 107).map(i -> ReplicaContext.spread(i, 100_000)).sorted().toArray();
    for (int i = 1; i < sorted.length; i++) {
      assertThat(sorted[i] - sorted[i - 1]).isBetween(300L, 3000L);
    }
  }

  @Test
  void spreadsWithinTheLimit() {
    for (int bound : new int[] {1, 200, Integer.MAX_VALUE}) {
      assertThat(LongStream.range(-1000, 1000).map(i -> ReplicaContext.spread(i, bound)))
          .allMatch(value -> value >= 0 && value < bound);
    }
    assertThat(ReplicaContext.spread(3, 0)).isZero();
  }
}
