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

  <artifactId>tenon-storage-rocksdb</artifactId>
  <name>Tenon bundle: storage-rocksdb</name>
  <description>Stores data in RocksDB, for large stores.</description>

  <properties>
    <bundle.name>io.tenon.storage.rocksdb</bundle.name>
    <bundle.category>Storage engines</bundle.category>
    <!-- The tests wait for the disk most of the time. -->
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId></dependency>
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-lib-rocksdb</artifactId>
    </dependency>
  </dependencies>
</project>
