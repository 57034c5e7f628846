<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.notes.service" immediate="true">
  <implementation class="com.example.notes.NotesService"/>
  <service><provide interface="io.grpc.BindableService"/></service>
</scr:component>
