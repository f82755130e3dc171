package conclave.server.transport;

import static conclave.server.transport.LingeringSelectStrategy.LINGER_NANOS;
import static conclave.server.transport.LingeringSelectStrategy.MOST_SKIPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

class LingeringSelectStrategyTest {
  private final LingeringSelectStrategy strategy = new LingeringSelectStrategy(() -> this.nowNanos);

  /** About to wrap around, as {@code System.nanoTime} may. */
  private long nowNanos = Long.MAX_VALUE - 1_000;

  /** Whether the event loop may sleep; {@code ready} sockets have something to read. */
  private boolean sleeps(int ready) throws Exception {
    return strategy.calculateStrategy(() -> ready, false) == SelectStrategy.SELECT;
  }

  /** Asks for a poll during which nothing arrives, and returns whether there was one. */
  private boolean pollsInVain() throws Exception {
    strategy.linger();
    boolean polled = !sleeps(0);
    nowNanos += LINGER_NANOS;
    assertThat(!polled || !sleeps(0)).isTrue();
    assertThat(sleeps(0)).isTrue();
    return polled;
  }

  @Test
  void sleepsAtOnceUnlessAskedToLinger() throws Exception {
    assertThat(sleeps(0)).isTrue();
  }

  @Test
  void neverSleepsWhileThereAreTasks() throws Exception {
    assertThat(strategy.calculateStrategy(() -> 3, true)).isEqualTo(3);
  }

  @Test
  void pollsUntilARequestArrives() throws Exception {
    strategy.linger();
    assertThat(sleeps(0)).isFalse();
    assertThat(strategy.calculateStrategy(() -> 1, false)).isEqualTo(1);
    assertThat(sleeps(0)).isTrue();
  }

  @Test
  void pollsLessAndLessOftenWhileNothingArrives() throws Exception {
    int polls = 0;
    for (int i = 0; i < 1_000; i++) {
      polls += pollsInVain() ? 1 : 0;
    }
    // After 1, 3, 7, 15, 31, 63 skipped ones every 128th.
    assertThat(polls).isEqualTo(7 + (1_000 - 127) / (MOST_SKIPS + 1));
  }

  @Test
  void pollsEveryTimeAfterARequestArrived() throws Exception {
    assertThat(pollsInVain()).isTrue();
    assertThat(pollsInVain()).isFalse();
    for (int i = 0; i < 10; i++) {
      strategy.linger();
      assertThat(sleeps(1)).isFalse();
    }
  }
}
