package conclave.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.ConfigurationEvent;
import ch.qos.logback.core.status.Status;
import conclave.server.admin.AuditLog;
import java.io.File;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Configures the log by ZooKeeper's file beside {@code zoo.cfg}, which bin/conclave has found. */
final class ZooKeeperLogFile {
  private ZooKeeperLogFile() {}

  /**
   * Applies as much of the file as works.
   *
   * @param onApplied gets what doesn't work, with the cure; again after each reload by {@code scan}
   */
  static void apply(File file, LoggerContext context, Consumer<Optional<String>> onApplied) {
    if (!file.getName().endsWith(".xml")) {
      onApplied.accept(Optional.of("Log4j is not supported. Put a logback.xml beside it."));
      return;
    }
    for (String word : List.of("m", "msg", "message")) {
      PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, OneLineMessage::new);
    }
    context.addConfigurationEventListener(event -> {
      if (event.getEventType() == ConfigurationEvent.EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
        onApplied.accept(complete(context));
      }
    });
    JoranConfigurator reader = new JoranConfigurator();
    reader.setContext(context);
    try {
      reader.doConfigure(file);
    } catch (JoranException e) {
      reader.addError(e.getMessage(), e.getCause());
      onApplied.accept(complete(context));
    }
  }

  private static Optional<String> complete(LoggerContext context) {
    copyZooKeepersLogger(context);
    // For Logback, a missing appender or included file is only a warning.
    boolean losesLines =
        Stream.of("conclave", AuditLog.LOGGER)
            .filter(name -> context.getLogger(name).getEffectiveLevel() != Level.OFF)
            .anyMatch(name -> !isWritten(name, context));
    List<Status> statuses = context.getStatusManager().getCopyOfStatusList();
    context.getStatusManager().clear();
    if (!losesLines && statuses.stream().noneMatch(each -> each.getLevel() == Status.ERROR)) {
      return Optional.empty();
    }
    context.getLoggerList().stream()
        .filter(logger -> startedAppenders(logger).isEmpty())
        .forEach(logger -> logger.setAdditive(true));
    String cause =
        statuses.stream()
            .filter(each -> each.getLevel() > Status.INFO)
            .sorted(Comparator.comparingInt(Status::getLevel).reversed())
            .limit(3)
            .map(each ->
                each.getMessage() + (each.getThrowable() == null ? "" : " " + each.getThrowable()))
            .reduce((earlier, next) -> earlier + " | " + next)
            .orElse("a logger has no appender");
    return Optional.of("Correct the file, or add missing classes to CLASSPATH. Cause: " + cause);
  }

  /** Gives our loggers the settings for ZooKeeper's, unless the file has some for ours. */
  private static void copyZooKeepersLogger(LoggerContext context) {
    Logger theirs = context.getLogger("org.apache.zookeeper");
    Logger ours = context.getLogger("conclave");
    if (ours.getLevel() == null) {
      ours.setLevel(theirs.getLevel());
    }
    if (!ours.iteratorForAppenders().hasNext()) {
      ours.setAdditive(theirs.isAdditive());
      theirs.iteratorForAppenders().forEachRemaining(ours::addAppender);
    }
  }

  private static boolean isWritten(String name, LoggerContext context) {
    Logger logger = context.getLogger(name);
    String parent =
        name.contains(".") ? name.substring(0, name.lastIndexOf('.')) : Logger.ROOT_LOGGER_NAME;
    return !startedAppenders(logger).isEmpty()
        || (logger.isAdditive() && !name.equals(parent) && isWritten(parent, context));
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
