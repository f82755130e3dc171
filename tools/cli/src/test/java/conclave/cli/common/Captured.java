package conclave.cli.common;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import conclave.server.admin.AuditLog;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Captures standard output and standard error. Use it as a field with {@code @RegisterExtension}.
 *
 * <p>The log of servers in the same JVM goes to the real standard error. It arrives at any moment,
 * and a user never sees it in the output of a command.
 */
public final class Captured implements BeforeEachCallback, AfterEachCallback {
  private static final List<String> SERVER_LOGGERS =
      List.of("conclave.server.", "conclave.etcd.", "conclave.http.", AuditLog.LOGGER);

  private final List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final PrintStream realOut = System.out;
  private final PrintStream realErr = System.err;

  @Override
  public void beforeEach(ExtensionContext context) {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    root.iteratorForAppenders().forEachRemaining(appenders::add);
    appenders.forEach(appender -> appender.addFilter(new WithoutServers()));
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    System.setOut(realOut);
    System.setErr(realErr);
    appenders.forEach(Appender::clearAllFilters);
    appenders.clear();
  }

  public String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  public String err() {
    return err.toString(StandardCharsets.UTF_8);
  }

  /** Discards the output so far. */
  public void reset() {
    out.reset();
    err.reset();
  }

  private final class WithoutServers extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      if (SERVER_LOGGERS.stream().noneMatch(event.getLoggerName()::startsWith)) {
        return FilterReply.NEUTRAL;
      }
      realErr.println(event.getInstant() + " " + event);
      return FilterReply.DENY;
    }
  }
}
