<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenon</groupId>
    <artifactId>tenon-kernel</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>tenon-api</artifactId>
  <name>Tenon kernel: api</name>
  <description>Defines the contracts between bundles.</description>

  <properties>
    <bundle.name>io.tenon.api</bundle.name>
    <bundle.category>Kernel</bundle.category>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-wire</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <!-- In a server, lib-json has these classes. -->
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Bundles of others are built against the released contracts and run on every later version. All packages of this module are exported: tidy checks it. -->
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <executions>
          <!-- One for each released jar. Maven prints the id with the incompatible changes. -->
          <execution>
            <id>contracts of 52d3882 only grow, see CONTRIBUTING.md</id>
            <goals><goal>cmp</goal></goals>
            <configuration><oldVersion><file><path>${project.basedir}/src/released/tenon-api-52d3882.jar</path></file></oldVersion></configuration>
          </execution>
          <execution>
            <id>contracts of cc6c32ad only grow, see CONTRIBUTING.md</id>
            <goals><goal>cmp</goal></goals>
            <configuration><oldVersion><file><path>${project.basedir}/src/released/tenon-api-cc6c32ad.jar</path></file></oldVersion></configuration>
          </execution>
          <execution>
            <id>contracts of f4b029e7 only grow, see CONTRIBUTING.md</id>
            <goals><goal>cmp</goal></goals>
            <configuration><oldVersion><file><path>${project.basedir}/src/released/tenon-api-f4b029e7.jar</path></file></oldVersion></configuration>
          </execution>
          <execution>
            <id>contracts of 6d02ea62 only grow, see CONTRIBUTING.md</id>
            <goals><goal>cmp</goal></goals>
            <configuration><oldVersion><file><path>${project.basedir}/src/released/tenon-api-6d02ea62.jar</path></file></oldVersion></configuration>
          </execution>
          <execution>
            <id>contracts of 424c18bb only grow, see CONTRIBUTING.md</id>
            <goals><goal>cmp</goal></goals>
            <configuration><oldVersion><file><path>${project.basedir}/src/released/tenon-api-424c18bb.jar</path></file></oldVersion></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
