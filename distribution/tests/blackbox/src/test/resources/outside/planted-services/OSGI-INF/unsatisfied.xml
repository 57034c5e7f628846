<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="unsatisfied" immediate="true">
  <implementation class="com.example.planted.PlantedTargets"/>
  <reference name="database" interface="java.sql.Driver"/>
</scr:component>
