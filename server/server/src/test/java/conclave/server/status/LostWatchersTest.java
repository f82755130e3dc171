package conclave.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LostWatchersTest {
  @Test
  void theWarningEndsTenMinutesAfterTheLastWatcher() {
    AtomicLong nowMs = new AtomicLong(-5);
    LostWatchers lost = new LostWatchers(() -> true, nowMs::get);
    assertThat(lost.hasRecent()).isFalse();
    lost.add();
    nowMs.addAndGet(599_999);
    assertThat(lost.hasRecent()).isTrue();
    nowMs.incrementAndGet();
    assertThat(lost.hasRecent()).isFalse();
  }
}
