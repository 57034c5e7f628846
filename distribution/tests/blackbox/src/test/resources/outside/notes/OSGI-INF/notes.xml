<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.notes" immediate="true">
  <implementation class="com.example.notes.NotesApi"/>
  <property name="tenon.http.path" value="/notes/*"/>
  <service><provide interface="io.tenon.spi.http.HttpApi"/></service>
</scr:component>
