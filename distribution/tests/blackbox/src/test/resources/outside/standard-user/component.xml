<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.standard.StandardUser" immediate="true" init="4">
  <implementation class="com.example.standard.StandardUser"/>
  <reference name="log" interface="org.osgi.service.log.LoggerFactory" parameter="1"/>
  <reference name="events" interface="org.osgi.service.event.EventAdmin" parameter="2"/>
  <reference name="types" interface="org.osgi.service.metatype.MetaTypeService" parameter="3"/>
</scr:component>
