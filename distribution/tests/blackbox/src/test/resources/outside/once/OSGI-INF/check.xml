<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.once" immediate="true">
  <implementation class="com.example.once.OnceCheck"/>
  <service><provide interface="io.tenon.spi.kv.WriteCheck"/></service>
</scr:component>
