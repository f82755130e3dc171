package conclave.cli.log;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.spi.ConfigurationEventListener;
import conclave.server.admin.LogQueue;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/**
 * Moves all appenders, including those of an operator's own logging configuration, and the standard
 * streams behind a {@link LogQueue} each. A full pipe or a hung disk then blocks only that queue's
 * thread.
 */
public final class BackgroundLog implements AutoCloseable {
  private static final long FLUSH_WITHIN_MS = 1_000;

  private final String serverId;
  private final PrintStream out = System.out;
  private final PrintStream err = System.err;
  private final Thread exitHook =
      new Thread(() -> LogQueue.flush(FLUSH_WITHIN_MS), "conclave-log-flush");

  /** With {@code scan="true"}, Logback replaces its appenders when their file changes. */
  private final ConfigurationEventListener reloads = event -> wrapAppenders();

  public BackgroundLog() {
    this("");
  }

  /**
   * @param serverId for {@code %X{myid}}, as in ZooKeeper's patterns; empty for none
   */
  public BackgroundLog(String serverId) {
    this.serverId = serverId;
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.addConfigurationEventListener(reloads);
    }
    wrapAppenders();
    String path = System.getenv("CONCLAVE_OUTPUT");
    PrintStream file =
        path == null
            ? null
            : new PrintStream(
                new OutputFile(Path.of(path), err, OutputFile.MAX_BYTES, System::nanoTime));
    System.setOut(new QueuedStream(file == null ? out : file));
    System.setErr(new QueuedStream(file == null ? err : file));
    Runtime.getRuntime().addShutdownHook(exitHook);
  }

  private void wrapAppenders() {
    replaceAppenders(
        each -> each instanceof QueuedAppender ? each : new QueuedAppender(each, serverId));
  }

  private static void replaceAppenders(UnaryOperator<Appender<ILoggingEvent>> replacement) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    // Loggers that share an appender share its queue, which keeps their lines in order.
    IdentityHashMap<Appender<ILoggingEvent>, Appender<ILoggingEvent>> replaced =
        new IdentityHashMap<>();
    for (Logger logger : context.getLoggerList()) {
      logger
          .iteratorForAppenders()
          .forEachRemaining(old -> {
            Appender<ILoggingEvent> next = replaced.computeIfAbsent(old, replacement);
            if (!next.equals(old)) {
              logger.addAppender(next);
              logger.detachAppender(old);
            }
          });
    }
  }

  /** Waits up to a second for the queued lines. If an output is blocked, the queues stay. */
  @Override
  public void close() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.removeConfigurationEventListener(reloads);
    }
    if (LogQueue.flush(FLUSH_WITHIN_MS)) {
      replaceAppenders(each -> each instanceof QueuedAppender queued ? queued.unwrap() : each);
      System.setOut(out);
      System.setErr(err);
    }
    try {
      Runtime.getRuntime().removeShutdownHook(exitHook);
    } catch (IllegalStateException exiting) {
      // The hook is already running.
    }
  }
}
