package conclave.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import conclave.server.admin.Counter;
import conclave.server.admin.ServerMetrics;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LoggedNoticesTest {
  private final AtomicLong nanos = new AtomicLong();

  @Test
  void digestMismatchesAreCountedAndLoggedOnceASecond() {
    ServerMetrics metrics = new ServerMetrics(false);
    LoggedNotices notices = new LoggedNotices(nanos::get, metrics);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger("conclave.server.LoggedNotices");
    logger.addAppender(lines);
    try {
      notices.digestMismatch(0xabc000000001L, 1, 2);
      notices.digestMismatch(0xabc000000002L, 1, 2);
      nanos.addAndGet(1_000_000_000L);
      notices.digestMismatch(0xabc000000003L, 1, 2);
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(metrics.read(Counter.DIGEST_MISMATCHES_COUNT)).isEqualTo(3);
    List<String> logged =
        List.copyOf(lines.list).stream()
            .map(ILoggingEvent::getFormattedMessage)
            .filter(line -> line.contains("0xabc"))
            .toList();
    assertThat(logged).hasSize(2);
    assertThat(logged.get(1)).endsWith("1 more since the last such message.");
  }
}
