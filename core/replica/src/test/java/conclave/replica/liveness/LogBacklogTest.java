package conclave.replica.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogBacklogTest {
  private final LogBacklog backlog = new LogBacklog(1000);

  private void append(int fromZxid, int toZxid, long nowMs) {
    for (int zxid = fromZxid; zxid <= toZxid; zxid++) {
      backlog.appended(zxid, 100, nowMs);
    }
  }

  @Test
  void isFullBeyondEightTimesTheBytesInFlightUntilTheyAreDurable() {
    append(1, 80, 0);
    assertThat(backlog.isFull()).isFalse();
    append(81, 84, 0);
    assertThat(backlog.isFull()).isTrue();
    backlog.durable(4, 0);
    assertThat(backlog.isFull()).isFalse();
  }

  @Test
  void onlyASyncOrTheBeginningOfABacklogCountsAsProgress() {
    append(1, 10, 5_000);
    append(11, 20, 6_000);
    assertThat(backlog.progressMs()).isEqualTo(5_000);
    backlog.durable(2, 7_000);
    assertThat(backlog.progressMs()).isEqualTo(7_000);
  }
}
