<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.greeter.SlowGreeter" immediate="true" init="2">
  <service>
    <provide interface="com.example.greeting.Greeter"/>
  </service>
  <reference name="config" interface="io.tenon.api.config.NodeConfig" parameter="1"/>
  <implementation class="com.example.greeter.SlowGreeter"/>
</scr:component>
