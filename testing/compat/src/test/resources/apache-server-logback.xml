<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" level="INFO"/>
  <!-- Messages about elections and synchronisation. -->
  <logger name="org.apache.zookeeper.server.quorum" level="INFO"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
