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

  <artifactId>tenon-simulator</artifactId>
  <name>Tenon distribution: simulator</name>
  <description>Whole clusters on one thread, in virtual time, from one seed.</description>

  <properties>
    <!-- Some hundred seeds take half of the processor time without the optimizing compiler. -->
    <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-member</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-runtime</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-api</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-wire</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-raft</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-raft-priority</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-wal</artifactId></dependency>
    <dependency>
      <!-- The disk that forgets. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-wal</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-mvstore</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-mvcc</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lease</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-auth</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-v2store</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-watch</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-cluster</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-membership</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-backup</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-bolt</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.versioning</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency>
      <!-- For the disk whose power fails and the table of runs, which need nothing else. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-testkit</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Not only for tests: bugs/run takes its libraries from target/lib. -->
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-servers</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- For the script "simulate". -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
              <overWriteSnapshots>true</overWriteSnapshots>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- One simulation runs at a time. An idle carrier would be woken at each change between its virtual threads. -->
            <jdk.virtualThreadScheduler.parallelism>1</jdk.virtualThreadScheduler.parallelism>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
