package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.LogLines;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutageTest {
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration LONG = Duration.ofSeconds(5);

  private final Outage outage = new Outage("Testing");

  @Test
  void eachNewReasonIsLoggedAtOnce() {
    try (LogLines log = new LogLines(ContinuousBackup.class)) {
      for (int i = 0; i < 30; i++) {
        outage.failed(new IOException("no answer after " + i + " ms"), SHORT);
        outage.failed(new IOException("another ensemble"), SHORT);
      }

      assertThat(log.messages())
          .filteredOn(line -> line.startsWith("Testing"))
          .containsExactly(
              "Testing failed and is retried: no answer after 0 ms",
              "Testing failed and is retried: another ensemble");
    }
  }

  @Test
  void cheapFailuresDoNotLengthenThePauseAfterACostlyOne() {
    for (int i = 0; i < 30; i++) {
      outage.failed(new IOException("away"), SHORT);
    }

    assertThat(outage.failed(new IOException("refused"), LONG)).isEqualTo(LONG);
    outage.failed(new IOException("away"), SHORT);
    assertThat(outage.failed(new IOException("refused"), LONG)).isEqualTo(LONG.multipliedBy(2));
  }
}
