package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.RawClient;
import conclave.protocol.Request;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The logs of a server that zkServer.sh has started. */
@Tag("full")
final class ScriptLogsTest {
  private static final String LOGBACK =
      """
      <configuration>
        <appender name="MAIN" class="ch.qos.logback.core.FileAppender">
          <file>${zookeeper.log.dir}/${zookeeper.log.file}</file>
          <encoder><pattern>[myid:%X{myid}] %C{1} %m%n</pattern></encoder>
        </appender>
        <appender name="AUDIT" class="ch.qos.logback.core.FileAppender">
          <file>${zookeeper.log.dir}/audit.log</file>
          <encoder><pattern>%m%n</pattern></encoder>
        </appender>
        <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" additivity="false">
          <appender-ref ref="AUDIT"/>
        </logger>
        <appender name="QUIET" class="ch.qos.logback.core.ConsoleAppender">
          <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>OFF</level></filter>
          <encoder><pattern>%m%n</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="MAIN"/><appender-ref ref="QUIET"/></root>
      </configuration>
      """;

  private ScriptHost host;

  @BeforeEach
  void install(@TempDir Path dir) throws Exception {
    host = new ScriptHost(Target.CONCLAVE, dir);
    addSettings("audit.enable=true\n");
  }

  @AfterEach
  void stop() {
    host.close();
  }

  private void addSettings(String lines) throws Exception {
    Files.writeString(host.home.resolve("conf/zoo.cfg"), lines, StandardOpenOption.APPEND);
  }

  private Command start() {
    return host.script("zkServer.sh", "start").variable("ZOO_LOG_FILE", "main.log");
  }

  private Command.Result runWithOneWrite(Command start) throws Exception {
    Command.Result started = start.run();
    started.orFail();
    Await.until("the server", () -> host.script("zkServer.sh", "status").succeeds());
    write();
    host.close();
    return started;
  }

  private void write() throws Exception {
    try (RawClient client = RawClient.connect(host.port)) {
      client.call(new Request.Delete("/a\u001bb", -1));
    }
  }

  @Test
  void theFileBesideZooCfgGetsTheLogAndTheAuditOfOnlyTheServer() throws Exception {
    Files.writeString(host.home.resolve("conf/logback.xml"), LOGBACK);
    addSettings(
        "standaloneEnabled=false\ninitLimit=10\nsyncLimit=5\nserver.7=127.0.0.1:%d:%d\n"
            .formatted(FreePorts.next(), FreePorts.next()));
    host.script("conclave", "server", "--check", "conf/zoo.cfg")
        .variable("CONCLAVE_MY_ID", 7)
        .run()
        .orFail();
    host.zkCli("-timeout", 100, "ls", "/").run();
    assertThat(host.home.resolve("logs")).doesNotExist();

    runWithOneWrite(start().variable("CONCLAVE_MY_ID", 7));

    assertThat(host.home.resolve("logs/main.log"))
        .content()
        .contains("[myid:7] c.s.ServerProcess Stopped.")
        .doesNotContain("operation=");
    assertThat(host.home.resolve("logs/audit.log"))
        .content()
        .contains("operation=delete")
        .doesNotContain("\u001b");
    assertThat(host.output()).content().doesNotContain("Stopped.", "WARN");
  }

  @Test
  void aReloadHasTheSameResultAsAStart() throws Exception {
    String scanned =
        LOGBACK
            .replace(
                "<configuration>", "<configuration scan=\"true\" scanPeriod=\"100 milliseconds\">")
            .replace("level=\"INFO\"", "level=\"WARN\"");
    Path file = Files.writeString(host.home.resolve("conf/logback.xml"), scanned);
    start().run().orFail();

    Files.move(
        Files.writeString(host.home.resolve("next"), scanned.replace("ref=\"AUDIT", "ref=\"ADUIT")),
        file,
        StandardCopyOption.ATOMIC_MOVE);
    Await.until("the warning", () -> Files.readString(host.output()).contains("Warning: "));

    Await.until(
        "the audit of a success",
        () -> {
          try (RawClient client = RawClient.connect(host.port)) {
            client.ok(new Request.SetData("/", new byte[0], -1));
          }
          return Files.readString(host.output()).contains("operation=setData");
        });
  }

  @Test
  void aFormatTakesPrecedence() throws Exception {
    Files.writeString(host.home.resolve("conf/logback.xml"), LOGBACK);

    runWithOneWrite(start().variable("CONCLAVE_LOG_FORMAT", "json"));

    assertThat(host.home.resolve("logs/main.log")).doesNotExist();
    assertThat(host.output()).content().contains("\"message\":\"Stopped.\"");
  }

  @ParameterizedTest
  @CsvSource({
    "logback.xml, ch.qos.logback.core.FileAppender, com.example.Missing, CLASSPATH",
    "logback.xml, </configuration>, '', Correct the file",
    "logback.xml, ref=\"AUDIT\", ref=\"ADUIT\", ADUIT",
    "log4j.properties, <, '', Put a logback.xml beside it"
  })
  void aFileThatDoesNotWorkIsReportedAndLosesNoLine(
      String name, String good, String bad, String cure) throws Exception {
    Files.writeString(host.home.resolve("conf").resolve(name), LOGBACK.replace(good, bad));

    assertThat(runWithOneWrite(start()).err()).contains(name, cure);

    assertThat(host.output()).content().contains("Stopped.");
    Path audit = host.home.resolve("logs/audit.log");
    assertThat(
            Files.readString(host.output()) + (Files.exists(audit) ? Files.readString(audit) : ""))
        .contains("operation=delete");
  }

  @Test
  void aFileBesideANamedZooCfgMayIncludeAnotherAndConfigureZooKeepersLogger() throws Exception {
    Path conf = host.home.resolve("conf");
    Files.writeString(
        conf.resolve("part.xml"),
        LOGBACK
            .replace("configuration>", "included>")
            .replace(
                "<root level", "<root level=\"ERROR\"/><logger name=\"org.apache.zookeeper\" level")
            .replace("</root>", "</logger>"));
    Files.writeString(
        conf.resolve("logback.xml"),
        "<configuration><include resource=\"part.xml\"/></configuration>");

    runWithOneWrite(start().with(conf.resolve("zoo.cfg")).variable("ZOOCFGDIR", host.home));

    assertThat(host.home.resolve("logs/main.log")).content().containsOnlyOnce("Stopped.");
    assertThat(host.output()).content().doesNotContain("Warning");
  }

  @Test
  void theOutputSurvivesARestartAndARotation() throws Exception {
    runWithOneWrite(start());
    start().run().orFail();
    Path output = host.output();
    Path rotated = Files.move(output, Path.of(output + ".1"));

    Await.until(
        "a new file",
        () -> {
          write();
          return Files.exists(output) && Files.readString(output).contains("operation=delete");
        });
    assertThat(rotated).content().containsSubsequence("Stopped.", "Starting Conclave");
  }
}
