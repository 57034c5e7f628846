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

  <artifactId>tenon-history</artifactId>
  <name>Tenon bundle: history</name>
  <description>Records deletions and restores keys.</description>

  <properties>
    <bundle.name>io.tenon.history</bundle.name>
    <bundle.category>Undo and backup</bundle.category>
    <bundle.folder>5-tools</bundle.folder>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-commands</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId></dependency>
    <dependency>
      <!-- Reads snapshots of etcd. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-lib-bolt</artifactId>
    </dependency>
  </dependencies>
</project>
