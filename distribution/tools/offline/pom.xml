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

  <artifactId>tenon-offline</artifactId>
  <name>Tenon distribution: offline</name>
  <description>"tenon util": snapshots, and data directories that no node has open. Uses the bundles as plain jars.</description>

  <properties>
    <!-- The server waits for this module, so hardly any other one runs beside it. -->
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-commands</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-api</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-wire</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-member</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-runtime</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-cli</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-bolt</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-grpc</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-tls</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-cluster</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-mvcc</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lease</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-auth</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-v2store</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-raft</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-wal</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-encryption</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-bolt</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-mvstore</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-memory</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-rocksdb</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2-mvstore</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.bundle</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.versioning</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-testkit</artifactId><scope>test</scope></dependency>
    <!-- Declarative Services, for engines of added jars. The image has these as bundles. -->
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>image-jar</id>
            <phase>package</phase>
            <goals><goal>jar</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/image/lib/offline</outputDirectory>
              <classifier>image</classifier>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
