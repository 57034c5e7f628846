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

  <artifactId>tenon-api-grpc</artifactId>
  <name>Tenon bundle: api-grpc</name>
  <description>Serves etcd's v3 API over gRPC.</description>

  <properties>
    <bundle.name>io.tenon.edge.grpc</bundle.name>
    <bundle.category>Client APIs</bundle.category>
    <bundle.folder>4-edges</bundle.folder>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-lib-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <!-- Tests run the services behind the real port. -->
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-listener</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
