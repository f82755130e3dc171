package conclave.cli.failover;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/**
 * Writes the log on a separate thread. If a full pipe or a hanging disk blocks that thread, log
 * lines are dropped instead of blocking the controller.
 */
final class BackgroundLog implements AutoCloseable {
  private static final int MOST_LINES = 4_000;
  private static final long FLUSH_WITHIN_MS = 1_000;

  private record Moved(Logger logger, Appender<ILoggingEvent> appender, AsyncAppender queue) {}

  private final List<Moved> moved = new ArrayList<>();

  /** Wraps all appenders, including those of an operator's own logging configuration. */
  BackgroundLog() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      for (Logger logger : context.getLoggerList()) {
        List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
        logger.iteratorForAppenders().forEachRemaining(appenders::add);
        appenders.forEach(appender -> move(context, logger, appender));
      }
    }
  }

  private void move(LoggerContext context, Logger logger, Appender<ILoggingEvent> appender) {
    AsyncAppender queue = new AsyncAppender();
    queue.setContext(context);
    queue.setName("background of " + appender.getName());
    queue.setNeverBlock(true);
    queue.setQueueSize(MOST_LINES);
    queue.setDiscardingThreshold(0);
    queue.setMaxFlushTime(1);
    queue.addAppender(appender);
    queue.start();
    logger.addAppender(queue);
    logger.detachAppender(appender);
    moved.add(new Moved(logger, appender, queue));
  }

  /** Waits briefly until the queued lines are written. */
  @Override
  public void close() {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FLUSH_WITHIN_MS);
    for (Moved one : moved) {
      while (one.queue().getNumberOfElementsInQueue() > 0 && System.nanoTime() - deadline < 0) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      }
      one.logger().addAppender(one.appender());
      one.logger().detachAppender(one.queue());
      one.queue().detachAppender(one.appender());
      one.queue().stop();
    }
  }
}
