<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.journal.Journal" immediate="true">
  <property name="osgi.command.scope" value="journal"/>
  <property name="osgi.command.function" value="show"/>
  <service>
    <provide interface="io.tenon.spi.call.CallFilter"/>
  </service>
  <implementation class="com.example.journal.Journal"/>
</scr:component>
