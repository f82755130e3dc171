package conclave.etcd.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PingLimitTest {
  private final PingLimit limit = new PingLimit(5_000);

  @Test
  void thirdEarlyPingIsTooMuch() {
    assertThat(limit.accept(0, true)).isTrue();
    assertThat(limit.accept(5_000, true)).isTrue();
    assertThat(limit.accept(6_000, true)).isTrue();
    assertThat(limit.accept(7_000, true)).isTrue();
    assertThat(limit.accept(8_000, true)).isFalse();
  }

  @Test
  void pingsAfterRepliesAreWelcome() {
    for (int i = 0; i < 10; i++) {
      assertThat(limit.accept(i, true)).isTrue();
      limit.reset();
    }
  }

  @Test
  void clientWithoutCallsMustNotPing() {
    limit.accept(0, false);
    limit.accept(60_000, false);
    limit.accept(120_000, false);
    assertThat(limit.accept(180_000, false)).isFalse();
  }
}
