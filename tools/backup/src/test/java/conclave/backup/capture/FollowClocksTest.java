package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.backup.FakeSource;
import conclave.backup.repository.BackupFile;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code follow} with wall clocks that are wrong. */
class FollowClocksTest extends FollowFixture {
  /** Lets a day pass, writes, and waits for the daily copy. */
  private void nextDay() throws Exception {
    skipped = skipped.plusHours(25);
    awaitStored(source.write(1, clock.wallMs()));
    await("a copy", () -> hasCopyAt(source.lastZxid()));
  }

  private boolean hasCopyAt(long zxid) throws Exception {
    return repository.index().copies(1).stream().anyMatch(copy -> copy.lastZxid() == zxid);
  }

  @Test
  void aClockThatIsAheadAtTheStartDeletesNothing() throws Exception {
    keep = Duration.ofDays(7);
    follow(source);
    nextDay();
    awaitStored(source.write(1, clock.wallMs()));
    stop();
    wallError = Duration.ofDays(30);
    follow(source);
    await("a copy, which follows the pruning", () -> hasCopyAt(6));
    assertStored("1: 4-6");
  }

  @Test
  void repeatedJumpsOfTheClockOfBothMachinesDeleteNothing() throws Exception {
    keep = Duration.ofDays(7);
    follow(source);
    for (int day = 1; day <= 5; day++) {
      wallError = Duration.ofDays(30L * day);
      nextDay();
    }
    assertStored("1: 4-9");
  }

  @Test
  void theRetentionDeletesOldFilesAfterTheLeadersClockWasYearsAhead() throws Exception {
    keep = Duration.ofDays(2);
    follow(source);
    awaitStored(source.write(1, clock.wallMs() + Duration.ofDays(999).toMillis()));
    for (int day = 1; day <= 7; day++) {
      nextDay();
    }
    stop();
    assertThat(repository.index().periods().get(0).firstZxid()).isBetween(6L, 10L);
  }

  /** A full store takes no file that could confirm the age of the others. */
  @Test
  void theMonotonicClockConfirmsTheAgeWhileNoFileIsAdded() throws Exception {
    keep = Duration.ofDays(7);
    follow(source);
    nextDay();
    Duration before = skipped;
    await(
        "the first copy expires",
        () -> {
          skipped = skipped.plusHours(12);
          return !hasCopyAt(4);
        });
    assertThat(skipped.minus(before)).isGreaterThanOrEqualTo(keep);
    assertStored("1: 5-5");
  }

  @Test
  void copiesStayDailyAfterTheClockWasSetBack() throws Exception {
    follow(source);
    nextDay();
    wallError = Duration.ofDays(-30);
    nextDay();
    assertThat(repository.index().copies(1)).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {-30, 30})
  void theLagGrowsWhileTheStoreIsAwayWhateverTheLeadersTime(int days) throws Exception {
    follow(source);
    awaitStored(source.write(1, clock.wallMs() + Duration.ofDays(days).toMillis()));
    isStoreAway = true;
    await(BackupMetric.STORE_ERRORS_TOTAL, count -> count > 0);
    wallError = Duration.ofDays(days);
    skipped = Duration.ofHours(1);
    assertThat(value(BackupMetric.LAG_SECONDS)).isBetween(3_600L, 4_000L);
    isStoreAway = false;
    await(BackupMetric.LAG_SECONDS, seconds -> seconds < 60);
  }

  @Test
  void anIdleEndInTheFutureIsCorrected() throws Exception {
    follow(source);
    long tomorrowMs = clock.wallMs() + Duration.ofDays(1).toMillis();
    wallError = Duration.ofDays(30);
    await("the wrong end", () -> repository.index().periods().get(0).untilMs() > tomorrowMs);
    wallError = Duration.ZERO;
    await("the right end", () -> repository.index().periods().get(0).untilMs() < tomorrowMs);
  }

  /** Else a time in a later gap would give the state before that gap. */
  @Test
  void anIdleEndIsNoLaterThanTheLeadersClock() throws Exception {
    wallError = Duration.ofHours(5);
    follow(source);
    long writtenMs = System.currentTimeMillis();
    awaitStored(source.write(1, writtenMs));
    skipped = Duration.ofHours(1);
    await("an idle end", () -> lastFile().completeMs() >= writtenMs + skipped.toMillis());
    stop();

    assertThat(Duration.ofMillis(repository.index().periods().get(0).untilMs() - writtenMs))
        .isLessThan(Duration.ofHours(2));
  }

  private BackupFile lastFile() throws Exception {
    List<BackupFile> files = repository.index().files();
    return files.get(files.size() - 1);
  }

  @Test
  void aWrongTimeInAnOldBranchDoesNotMakeItTheCurrentOne() throws Exception {
    follow(source);
    awaitStored(source.write(1, clock.wallMs() + Duration.ofDays(30).toMillis()));
    awaitStored(source.write(3));
    stop();
    FakeSource fork = source.forkAt(4).write(2);
    follow(fork);
    assertStored("1: 4-8", "2: 6-6");
    assertThat(repository.index().currentBranch().orElseThrow().number()).isEqualTo(2);
  }
}
