<configuration>
  <!-- A simulated node logs as a real one does, a thousand times as fast. With this name the file precedes that of the test kit. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <root level="${simulator.log:-OFF}"><appender-ref ref="OUT"/></root>
</configuration>
