<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenon</groupId>
    <artifactId>tenon</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>tenon-browser</artifactId>
  <name>Tenon distribution: browser</name>
  <description>Tests of the web console: its API over HTTP, and its pages in Chromium.</description>

  <dependencies>
    <!-- The image under test, and a bundle to upload; only their places in the build order are used. -->
    <dependency>
      <groupId>io.tenon</groupId><artifactId>tenon-distribution</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.example</groupId><artifactId>storage-example</artifactId><version>1.0.0</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-wire</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-grpc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-remote-driver</artifactId><version>4.55.0</version><scope>test</scope>
      <!-- It downloads browsers. -->
      <exclusions><exclusion><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-manager</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <tenon.image>${project.basedir}/../../target/tenon</tenon.image>
            <tenon.template>${project.basedir}/../../template/target/storage-example-1.0.0.jar</tenon.template>
            <tenon.test.programs.need>${test.programs}</tenon.test.programs.need>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
