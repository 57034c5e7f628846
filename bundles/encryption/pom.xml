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

  <artifactId>tenon-encryption</artifactId>
  <name>Tenon bundle: encryption</name>
  <description>Encrypts the files of a member.</description>

  <properties>
    <bundle.name>io.tenon.encryption</bundle.name>
    <bundle.category>Protection</bundle.category>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-lz4</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-tls</artifactId></dependency>
  </dependencies>
</project>
