package conclave.replica.identity;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.state.CommitMark;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MarkTimerTest {
  private final MarkTimer timer = new MarkTimer();

  private static CommitMark mark(long committedZxid, long loggedZxid) {
    return new CommitMark(committedZxid, 7, 0, loggedZxid, 9);
  }

  @Test
  void aCommitAfterAQuietTimeDoesNotWaitForALongTimer() {
    assertThat(timer.delayMsFor(mark(1, 1), -1_000)).hasValue(5);
    assertThat(timer.delayMsFor(mark(1, 2), -500)).hasValue(100);
    assertThat(timer.delayMsFor(mark(2, 2), -498)).hasValue(5);
    assertThat(timer.delayMsFor(mark(3, 3), -494)).isEmpty();
    assertThat(timer.delayMsFor(mark(4, 4), -493)).hasValue(100);
  }

  @Test
  void fiftyCommitsInASecondShareTenTimers() {
    timer.delayMsFor(mark(0, 0), -40);
    timer.delayMsFor(mark(1, 1), -20);

    assertThat(
            LongStream.range(0, 50)
                .flatMap(i -> timer.delayMsFor(mark(2 + i, 2 + i), 20 * i).stream()))
        .hasSize(10)
        .containsOnly(100L);
  }

  @ParameterizedTest
  @CsvSource({"6, 8, 6, 9", "5, 7, 6, 10", "4, 7, 6, 9", "5, 7, 5, 9"})
  void aNewTermOrAStepBackHardlyWaits(long committed, long token, long logged, long leaderHash) {
    timer.delayMsFor(mark(5, 6), 0);

    assertThat(timer.delayMsFor(new CommitMark(committed, token, 0, logged, leaderHash), 10))
        .hasValue(5);
  }
}
