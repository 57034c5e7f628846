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

  <artifactId>tenon-backup-directory</artifactId>
  <name>Tenon bundle: backup-directory</name>
  <description>Stores the continuous backup in a directory.</description>

  <properties>
    <!-- Not among the tools, so that it stops after the bundle backup, which uploads its last changes. -->
    <bundle.name>io.tenon.backup.directory</bundle.name>
    <bundle.category>Undo and backup</bundle.category>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId></dependency>
  </dependencies>
</project>
