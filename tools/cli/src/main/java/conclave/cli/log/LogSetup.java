package conclave.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import conclave.cli.common.VisibleText;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Configures Logback without a file, because parsing one takes 0.1 s at each start. {@code
 * -Dlogback.configurationFile=...} and a {@link ZooKeeperLogFile} replace this configuration,
 * {@code -Dconclave.log.level=...} the level.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
  /**
   * Commands report outages and lost locks in their own words, and a full pipe may block their
   * client's thread.
   */
  private static final List<String> REPORTED_BY_COMMANDS =
      List.of(
          "conclave.client.SessionKeeper",
          "conclave.client.ClientThread",
          "conclave.recipes.ContenderNode");

  /** HttpClient logs credentials and data. Only a file that names this logger enables it. */
  private static final String HTTP_CLIENT = "org.apache.hc";

  static final String LEVEL_PROPERTY = "conclave.log.level";
  private static final String FORMAT_PROPERTY = "conclave.log.format";
  private static final String FILE_PROPERTY = "logback.configurationFile";

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    context.getLogger(HTTP_CLIENT).setLevel(Level.OFF);
    if (System.getProperty(FILE_PROPERTY) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    String file = zooKeeperFile();
    if (file.isEmpty()) {
      root.addAppender(newConsole(context));
      setLevels(context);
      if (root.getLevel() == Level.WARN && System.getenv("CONCLAVE_LOG_LEVEL") == null) {
        REPORTED_BY_COMMANDS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
      }
    } else {
      ZooKeeperLogFile.apply(
          new File(file),
          context,
          problem -> {
            setLevels(context);
            if (problem.isPresent()) {
              root.addAppender(newConsole(context));
              String text = file + " can't be honoured, so the log goes to the console, too. ";
              System.err.println(VisibleText.of("Warning: " + text + problem.get()));
            }
          });
    }
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Sets the operator's level, and those of the loggers that a file doesn't name. */
  private static void setLevels(LoggerContext context) {
    // Whatever the level is, an audit log must be complete.
    QueuedAppender.AUDIT_LOGGERS.stream()
        .map(context::getLogger)
        .filter(logger -> logger.getLevel() == null && logger.getEffectiveLevel() != Level.OFF)
        .forEach(logger -> logger.setLevel(Level.INFO));
    // MSAL logs the token endpoint's answers unfiltered; the backup reports its failures.
    Stream.of(HTTP_CLIENT, "com.microsoft.aad")
        .map(context::getLogger)
        .filter(logger -> logger.getLevel() == null)
        .forEach(logger -> logger.setLevel(Level.OFF));
    Level chosen = Level.toLevel(option("CONCLAVE_LOG_LEVEL", LEVEL_PROPERTY), null);
    if (chosen != null) {
      context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(chosen);
      context.getLogger("conclave").setLevel(null);
    }
  }

  private static ConsoleAppender<ILoggingEvent> newConsole(LoggerContext context) {
    LayoutBase<ILoggingEvent> line = isJson() ? new JsonLogLine() : new LogLine();
    line.setContext(context);
    line.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(line);
    encoder.start();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setTarget("System.err");
    console.setEncoder(encoder);
    console.start();
    return console;
  }

  /** Returns the file beside {@code zoo.cfg}; empty if there is none, or a format is chosen. */
  private static String zooKeeperFile() {
    return option("CONCLAVE_LOG_FORMAT", FORMAT_PROPERTY).isEmpty()
        ? System.getProperty("conclave.log.configuration", "")
        : "";
  }

  static boolean hasFile() {
    return System.getProperty(FILE_PROPERTY) != null || !zooKeeperFile().isEmpty();
  }

  /** Chooses level and format, unless their variables do. Call it before the first logger. */
  public static void choose(String level, boolean isJson) {
    System.setProperty(LEVEL_PROPERTY, level);
    System.setProperty(FORMAT_PROPERTY, isJson ? "json" : "text");
  }

  /** Whether each event is logged as a JSON object. */
  public static boolean isJson() {
    return option("CONCLAVE_LOG_FORMAT", FORMAT_PROPERTY).equalsIgnoreCase("json");
  }

  /** Whether the operator has chosen neither a level, nor JSON, nor a file for Logback. */
  public static boolean isDefault() {
    return !hasFile() && option("CONCLAVE_LOG_LEVEL", LEVEL_PROPERTY).isEmpty() && !isJson();
  }

  private static String option(String variable, String property) {
    String value = System.getenv(variable);
    return value == null || value.isBlank() ? System.getProperty(property, "") : value.strip();
  }
}
