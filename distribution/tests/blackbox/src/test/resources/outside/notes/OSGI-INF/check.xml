<?xml version="1.0" encoding="UTF-8"?>
<!-- The manifest lists this component first, so it is also the first to be deactivated. -->
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.notes.check" immediate="true">
  <implementation class="com.example.notes.NotesApi"/>
  <service><provide interface="io.tenon.spi.kv.WriteCheck"/></service>
</scr:component>
