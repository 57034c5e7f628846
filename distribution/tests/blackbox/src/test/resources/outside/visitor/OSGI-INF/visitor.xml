<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.visitor.Visitor" immediate="true" init="3">
  <property name="osgi.command.scope" value="visitor"/>
  <property name="osgi.command.function" value="ask"/>
  <service>
    <provide interface="com.example.visitor.Visitor"/>
  </service>
  <reference name="contracts" interface="io.tenon.api.contract.Contracts" target="(tenon.slot=true)" parameter="1"/>
  <reference name="config" interface="io.tenon.api.config.NodeConfig" parameter="2"/>
  <implementation class="com.example.visitor.Visitor"/>
</scr:component>
