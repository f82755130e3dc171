package conclave.cli.log;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Configures the log by ZooKeeper's file beside {@code zoo.cfg}, which bin/conclave has found. */
final class ZooKeeperLogFile {
  private ZooKeeperLogFile() {}

  /**
   * Applies as much of the file as works.
   *
   * @return what doesn't work, with the cure
   */
  static Optional<String> apply(File file, LoggerContext context) {
    if (!file.getName().endsWith(".xml")) {
      return Optional.of("Log4j is not supported. Put a logback.xml beside it, or delete it");
    }
    for (String word : List.of("m", "msg", "message")) {
      PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, OneLineMessage::new);
    }
    JoranConfigurator reader = new JoranConfigurator();
    reader.setContext(context);
    try {
      reader.doConfigure(file);
    } catch (JoranException e) {
      reader.addError(e.getMessage(), e.getCause());
    }
    Optional<String> problem =
        context.getStatusManager().getCopyOfStatusList().stream()
            .filter(status -> status.getLevel() == Status.ERROR)
            .findFirst()
            .map(status ->
                status.getMessage()
                    + (status.getThrowable() == null ? "" : " (" + status.getThrowable() + ")")
                    + ". Correct the file, set ZOO_LOG_DIR, or add missing classes to CLASSPATH");
    if (problem.isPresent()) {
      // The lines of a logger without a working appender must not vanish.
      context.getLoggerList().stream()
          .filter(logger -> startedAppenders(logger).isEmpty())
          .forEach(logger -> logger.setAdditive(true));
      return problem;
    }
    return startedAppenders(context.getLogger("org.apache.zookeeper")).isEmpty()
            || !startedAppenders(context.getLogger("conclave")).isEmpty()
        ? Optional.empty()
        : Optional.of("Rename the logger org.apache.zookeeper to conclave, or copy it");
  }

  static boolean hasConsole(Logger logger) {
    return startedAppenders(logger).stream().anyMatch(ConsoleAppender.class::isInstance);
  }

  private static List<Appender<ILoggingEvent>> startedAppenders(Logger logger) {
    List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
    logger.iteratorForAppenders().forEachRemaining(appenders::add);
    appenders.removeIf(each -> !each.isStarted());
    return appenders;
  }

  private static final class OneLineMessage extends MessageConverter {
    @Override
    public String convert(ILoggingEvent event) {
      StringBuilder line = new StringBuilder();
      LogLine.appendOnOneLine(line, String.valueOf(event.getFormattedMessage()));
      return line.toString();
    }
  }
}
