package conclave.harness;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Captures what this process logs, until it is closed. */
public final class LogLines implements AutoCloseable {
  private final Logger logger;
  private final @Nullable Level levelBefore;
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

  /** Captures the warnings and errors of all classes. */
  public LogLines() {
    this(Level.WARN);
  }

  /** Captures the messages of all classes, from this level up. */
  public LogLines(Level level) {
    this(Logger.ROOT_LOGGER_NAME);
    logger.setLevel(level);
  }

  /** Captures the messages of one class, at its configured level. */
  public LogLines(Class<?> of) {
    this(of.getName());
  }

  private LogLines(String loggerName) {
    logger = (Logger) LoggerFactory.getLogger(loggerName);
    levelBefore = logger.getLevel();
    appender.setContext(logger.getLoggerContext());
    appender.start();
    logger.addAppender(appender);
  }

  /** The captured warnings and errors, except for a slow fsync, which any busy machine causes. */
  public List<ILoggingEvent> warnings() {
    return events().stream()
        .filter(it -> it.getLevel().isGreaterOrEqual(Level.WARN))
        .filter(it -> !it.getFormattedMessage().contains("fsync.warningthresholdms"))
        .toList();
  }

  /** All captured messages, as text. */
  public List<String> messages() {
    return events().stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private List<ILoggingEvent> events() {
    // Logback appends under this lock.
    synchronized (appender) {
      return List.copyOf(appender.list);
    }
  }

  @Override
  public void close() {
    logger.detachAppender(appender);
    appender.stop();
    logger.setLevel(levelBefore);
  }
}
