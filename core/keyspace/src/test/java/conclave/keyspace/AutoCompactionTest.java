package conclave.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AutoCompactionTest {
  private static final long MINUTE_MS = 60_000;
  private static final long NEVER = Long.MIN_VALUE;

  private Keyspace keyspace = Keyspace.EMPTY;

  /** Revision n is from minute n. */
  AutoCompactionTest() {
    for (int minute = 2; minute <= 30; minute++) {
      run(Request.Put.of(new byte[] {1}, new byte[10_000]), minute);
    }
  }

  private void run(Request request, int minute) {
    keyspace = keyspace.evaluate(request, Limits.DEFAULT, minute * MINUTE_MS).next();
  }

  /** Returns a clock that has run up to a minute, and seen each revision in its own minute. */
  private static RetentionClock clock(Retention retention, long clientMs, int minute) {
    RetentionClock clock = new RetentionClock(retention);
    if (clientMs != NEVER) {
      clock.noteClientCompaction();
      clock.advance(clientMs, 1);
    }
    for (int revision = 1; revision <= 30; revision++) {
      clock.advance(revision * MINUTE_MS, revision);
    }
    clock.advance(minute * MINUTE_MS, 30);
    return clock;
  }

  private AutoCompaction due(Limits limits, Retention retention) {
    return AutoCompaction.of(keyspace, limits, retention, clock(retention, NEVER, 30));
  }

  private long due(Retention retention, long clientMs, int minute) {
    AutoCompaction due =
        AutoCompaction.of(keyspace, Limits.DEFAULT, retention, clock(retention, clientMs, minute));
    assertThat(due.isForMemory()).isFalse();
    return due.revision();
  }

  @Test
  void eachModeKeepsItsShare() {
    assertThat(due(Retention.DEFAULT, NEVER, 30)).isEqualTo(20);
    assertThat(due(new Retention.Periodic(5 * MINUTE_MS), NEVER, 30)).isEqualTo(24);
    assertThat(due(new Retention.Periodic(60 * MINUTE_MS), NEVER, 30)).isZero();
    assertThat(due(new Retention.Revisions(3), NEVER, 40)).isEqualTo(27);
    assertThat(due(new Retention.Revisions(100), NEVER, 30)).isZero();
    assertThat(due(new Retention.All(), NEVER, 100_000)).isZero();
  }

  @Test
  void theHistoryIsAsOldAsItsFirstRevision() {
    assertThat(Keyspace.EMPTY.historyAgeMs(MINUTE_MS)).isZero();
    assertThat(keyspace.historyAgeMs(30 * MINUTE_MS)).isEqualTo(28 * MINUTE_MS);
    run(new Request.Compact(25), 30);
    assertThat(keyspace.historyAgeMs(30 * MINUTE_MS)).isEqualTo(5 * MINUTE_MS);
    assertThat(keyspace.historyAgeMs(0)).as("with a clock behind the leader's").isZero();
  }

  @Test
  void compactedRevisionIsNotDueAgain() {
    run(new Request.Compact(30), 30);
    assertThat(due(Retention.DEFAULT, NEVER, 100)).isZero();
    assertThat(due(new Retention.Periodic(1), NEVER, 100)).isZero();
  }

  @Test
  void clientThatCompactsDailyIsNotOverruled() {
    assertThat(due(Retention.DEFAULT, 0, 24 * 60)).isZero();
    assertThat(due(Retention.DEFAULT, 0, 26 * 60)).isEqualTo(30);
  }

  @Test
  void kubernetesIsRecognisedBeforeItsFirstCompaction() {
    run(Request.Put.of("compact_rev_key".getBytes(UTF_8), new byte[1]), 30);
    assertThat(due(Retention.DEFAULT, NEVER, 100_000)).isZero();
  }

  @Test
  void lackOfMemoryOverrulesEveryRetention() {
    Limits limits = Limits.DEFAULT.within(100_000, 100_000);
    AutoCompaction due = due(limits, new Retention.All());
    assertThat(due.isForMemory()).isTrue();
    run(new Request.Compact(due.revision()), 30);
    assertThat(keyspace.historyBytes()).isBetween(60_000L, due.maxBytes());
  }

  @Test
  void lackOfMemoryLeavesTheCurrentRevisionToClients() {
    Limits limits = Limits.DEFAULT.within(1_000, 1_000);
    assertThat(due(limits, new Retention.All()).revision()).isEqualTo(29);

    run(new Request.Compact(29), 30);
    assertThat(due(limits, new Retention.All()).revision()).isZero();
  }

  @Test
  void revisionModeKeepsTheLastFiveMinutesWhileMemoryLasts() {
    Retention one = new Retention.Revisions(1);
    assertThat(due(one, NEVER, 30)).isEqualTo(24);

    AutoCompaction due = due(Limits.DEFAULT.within(50_000, 1 << 20), one);

    assertThat(due.revision()).isGreaterThan(24);
    assertThat(due.isForMemory()).isTrue();
  }

  @Test
  void afterARestartTheRetentionCountsAnew() {
    RetentionClock clock = new RetentionClock(Retention.DEFAULT);
    clock.advance(-60 * MINUTE_MS, 30);
    clock.advance(-50 * MINUTE_MS, 30);
    assertThat(AutoCompaction.of(keyspace, Limits.DEFAULT, Retention.DEFAULT, clock).revision())
        .isZero();

    clock.advance(-49 * MINUTE_MS, 30);
    assertThat(AutoCompaction.of(keyspace, Limits.DEFAULT, Retention.DEFAULT, clock).revision())
        .isEqualTo(30);
  }

  @Test
  void compactionOnTimeIsNotEarlyAfterTheWallClockWasSetBack() {
    RetentionClock clock = clock(Retention.DEFAULT, NEVER, 30);

    assertThat(AutoCompaction.isEarly(keyspace, 20, 0, Retention.DEFAULT, clock)).isFalse();
    assertThat(AutoCompaction.isEarly(keyspace, 21, 0, Retention.DEFAULT, clock)).isTrue();
  }
}
