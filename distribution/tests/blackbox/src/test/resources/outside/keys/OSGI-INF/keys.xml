<?xml version="1.0" encoding="UTF-8"?>
<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="com.example.keys" immediate="true">
  <implementation class="com.example.keys.FolderKeys"/>
  <service><provide interface="io.tenon.spi.encryption.KeyProvider"/></service>
</scr:component>
