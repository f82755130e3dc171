package conclave.failover;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class EventLogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(FailoverController.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final EventLog log = new EventLog();

  @BeforeEach
  void listen() {
    lines.start();
    logger.addAppender(lines);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(lines);
  }

  private void add(Event.Level level, String text, long atMs) {
    log.add(new Event(Event.Kind.FENCING, level, text), atMs, "t" + atMs);
  }

  private long countAtDefaultLevel() {
    return lines.list.stream().filter(line -> line.getLevel().isGreaterOrEqual(Level.INFO)).count();
  }

  @Test
  void repeatedFailuresAreLoggedAtGrowingIntervals() {
    for (int i = 0; i < 17_280; i++) {
      add(Event.Level.DETAIL, "Holding the lock, token 0x" + Integer.toHexString(i), i * 5_000L);
      add(Event.Level.WARNING, "Not fenced: b; ssh failed, " + i + " ms", i * 5_000L);
    }
    assertThat(countAtDefaultLevel()).isBetween(10L, 20L);
    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .contains("Not fenced: b; ssh failed, 16383 ms (16384 times since t0)");
    assertThat(log.history()).as("has room for other events").hasSizeLessThan(10);
  }

  @Test
  void theCounterOfAnEventRestartsAfterAPause() {
    for (int i = 0; i < 100; i++) {
      add(Event.Level.WARNING, "Not fenced", i);
    }
    long before = countAtDefaultLevel();
    add(Event.Level.WARNING, "Not fenced", 700_000);
    assertThat(countAtDefaultLevel()).isEqualTo(before + 1);
  }

  @Test
  void eachChangeOfTheActiveNodeIsLogged() {
    for (int i = 0; i < 50; i++) {
      add(Event.Level.NOTICE, "b is active: token 0x" + i, i);
    }
    assertThat(countAtDefaultLevel()).isEqualTo(50);
  }
}
