<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.delayer.Delayer" immediate="true">
  <service>
    <provide interface="io.tenon.spi.call.CallFilter"/>
  </service>
  <implementation class="com.example.delayer.Delayer"/>
</scr:component>
