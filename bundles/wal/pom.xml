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

  <artifactId>tenon-wal</artifactId>
  <name>Tenon bundle: wal</name>
  <description>Writes the Raft log to disk.</description>

  <properties>
    <bundle.name>io.tenon.wal</bundle.name>
    <bundle.category>Consensus and log</bundle.category>
  </properties>

  <build>
    <plugins>
      <plugin>
        <!-- The disk that forgets, for the simulator. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-disk</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <includes><include>io/tenon/wal/CrashDisk*</include></includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The simulator needs test classes of this module, so they are compiled even if only the tests of another module run. -->
      <id>test-disk</id>
      <activation><property><name>test.only</name></property></activation>
      <properties><maven.test.skip>false</maven.test.skip></properties>
    </profile>
  </profiles>
</project>
