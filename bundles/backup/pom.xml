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

  <artifactId>tenon-backup</artifactId>
  <name>Tenon bundle: backup</name>
  <description>Saves snapshots and a continuous backup.</description>

  <properties>
    <bundle.name>io.tenon.backup</bundle.name>
    <bundle.category>Undo and backup</bundle.category>
    <bundle.folder>5-tools</bundle.folder>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-commands</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-bolt</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-lz4</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-tls</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-backup-directory</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
