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

  <artifactId>tenon-harness</artifactId>
  <name>Tenon distribution: harness</name>
  <description>Finds the servers that the build has made or fetched, and makes gRPC calls in bytes, for the tests of whole servers.</description>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-servers</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-grpc</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency>
      <!-- For TestPrograms, which needs nothing else. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-testkit</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <!-- For NodeConnection, which needs nothing else. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-shell</artifactId>
      <version>${project.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
