<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %logger{0} %msg%n%ex{1}</pattern></encoder>
  </appender>
  <root level="${test.log:-WARN}"><appender-ref ref="out"/></root>
</configuration>
