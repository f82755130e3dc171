<configuration>
  <!-- No appender, because a line for each input would slow the fuzzer. -->
  <root level="WARN"/>
</configuration>
