<!-- The tests cause thousands of warnings on purpose, so only those that capture them see them. -->
<configuration>
  <root level="WARN"/>
</configuration>
