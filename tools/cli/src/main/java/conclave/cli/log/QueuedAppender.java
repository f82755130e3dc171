package conclave.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import conclave.server.admin.AuditLog;
import conclave.server.admin.LogQueue;
import java.util.Set;
import org.slf4j.MDC;

/** Passes events to another appender through a {@link LogQueue}. */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  static final Set<String> AUDIT_LOGGERS = Set.of(AuditLog.LOGGER, "conclave.console.audit");

  /** The approximate memory of a stack trace. */
  private static final int TRACE_BYTES = 2_000;

  private static final long STOP_WITHIN_MS = 1_000;

  private final Appender<ILoggingEvent> target;
  private final LogQueue queue = new LogQueue();

  private final String serverId;

  /** An operator's pattern may show the class, the line and the id, as ZooKeeper's does. */
  private final boolean needsCaller = LogSetup.hasFile();

  QueuedAppender(Appender<ILoggingEvent> target, String serverId) {
    this.serverId = serverId;
    this.target = target;
    setContext(target.getContext());
    setName("queue of " + target.getName());
    queue.keepThread();
    start();
  }

  /** Releases the thread, and returns the appender that replaces this one. */
  Appender<ILoggingEvent> unwrap() {
    queue.releaseThread();
    return target;
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (needsCaller) {
      MDC.put("myid", serverId);
      event.getCallerData();
    }
    event.prepareForDeferredProcessing();
    int traceBytes = event.getThrowableProxy() == null ? 0 : TRACE_BYTES;
    int callerBytes = needsCaller ? TRACE_BYTES / 4 : 0;
    queue.add(
        String.valueOf(event.getFormattedMessage()).length() + traceBytes + callerBytes,
        AUDIT_LOGGERS.contains(event.getLoggerName()),
        () -> target.doAppend(event));
  }

  @Override
  public void stop() {
    LogQueue.flush(STOP_WITHIN_MS);
    super.stop();
    unwrap().stop();
  }
}
