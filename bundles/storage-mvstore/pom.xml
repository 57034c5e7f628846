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

  <artifactId>tenon-storage-mvstore</artifactId>
  <name>Tenon bundle: storage-mvstore</name>
  <description>Stores data in H2 MVStore, the default.</description>

  <properties>
    <bundle.name>io.tenon.storage.mvstore</bundle.name>
    <bundle.category>Storage engines</bundle.category>
    <!-- These tests compute for long enough that the optimizing compiler pays. -->
    <test.compiler/>
    <!-- A second JVM would compile the same code again. -->
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId></dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2-mvstore</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-lib-lz4</artifactId>
    </dependency>
  </dependencies>
</project>
