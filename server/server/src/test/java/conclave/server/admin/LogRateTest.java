package conclave.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogRateTest {
  private static final long SECOND = 1_000_000_000L;

  private long now = -5 * SECOND;

  @Test
  void permitsOneMessageASecond() {
    LogRate rate = new LogRate(() -> now);
    assertThat(rate.next()).isZero();
    assertThat(rate.next()).isNegative();
    assertThat(rate.next()).isNegative();
    now += SECOND;
    assertThat(rate.next()).isEqualTo(2);
    assertThat(rate.next()).isNegative();
  }

  @Test
  void permitsABurstAndThenOneMessageASecond() {
    LogRate rate = new LogRate(() -> now, 3);
    for (int i = 0; i < 3; i++) {
      assertThat(rate.next()).isZero();
    }
    assertThat(rate.next()).isNegative();
    now += SECOND;
    assertThat(rate.next()).isEqualTo(1);
    assertThat(rate.next()).isNegative();
    now += 100 * SECOND;
    assertThat(rate.next()).isEqualTo(1);
    assertThat(rate.next()).isZero();
    assertThat(rate.next()).isZero();
    assertThat(rate.next()).isNegative();
  }
}
