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

  <artifactId>tenon-members</artifactId>
  <name>Tenon distribution: members</name>
  <description>Tests of members in one process, whose loops and network the test controls.</description>

  <properties>
    <!-- These tests wait for syncs half of the time. -->
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <!-- It brings the kernel, the state machines and the default engine along. -->
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-simulator</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-memory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-bolt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-rocksdb</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-encryption</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- The client port, and calls to it. -->
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-listener</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-api-grpc</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2-mvstore</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.bundle</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
