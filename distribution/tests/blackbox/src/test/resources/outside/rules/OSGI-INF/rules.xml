<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.rules" immediate="true">
  <implementation class="com.example.rules.HouseRules"/>
  <service><provide interface="io.tenon.spi.call.CallFilter"/></service>
</scr:component>
