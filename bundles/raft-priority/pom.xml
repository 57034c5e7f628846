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

  <artifactId>tenon-raft-priority</artifactId>
  <name>Tenon bundle: raft-priority</name>
  <description>Moves leadership to the preferred member.</description>

  <properties>
    <bundle.name>io.tenon.raft.priority</bundle.name>
    <bundle.category>Consensus and log</bundle.category>
  </properties>
</project>
