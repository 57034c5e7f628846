<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenon</groupId>
    <artifactId>tenon-bundles</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>tenon-rollout</artifactId>
  <name>Tenon bundle: rollout</name>
  <description>Rolls changes out to all members.</description>

  <properties>
    <bundle.name>io.tenon.rollout</bundle.name>
    <bundle.category>Administration</bundle.category>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-grpc</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-json</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-yaml</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-tls</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- Taken into this jar, with Commons IO and Lang. -->
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>provided</scope></dependency>
  </dependencies>
</project>
