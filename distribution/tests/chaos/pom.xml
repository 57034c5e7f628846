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

  <artifactId>tenon-chaos</artifactId>
  <name>Tenon distribution: chaos</name>
  <description>Clusters of real processes under load and faults, and checks of everything that their clients saw.</description>

  <properties>
    <!-- Duration of load and faults in a build, in seconds. -->
    <tenon.chaos.seconds>40</tenon.chaos.seconds>
    <!-- Comma-separated kinds of the members in a build: etcd or tenon. -->
    <tenon.chaos.members>tenon,tenon,tenon</tenon.chaos.members>
    <!-- The program in the place of Tenon in mixed clusters: tenon, or etcd to check the tests themselves. -->
    <tenon.chaos.tenon>tenon</tenon.chaos.tenon>
    <!-- Comma-separated faults to leave out of a build, or NONE. -->
    <tenon.chaos.without>NONE</tenon.chaos.without>
    <!-- The same where Tenon accepts a new member, or a snapshot is sent from one kind to the other. -->
    <tenon.chaos.tenon.joining>tenon</tenon.chaos.tenon.joining>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-api</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-wire</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-grpc</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-bolt</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-tls</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>failureaccess</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency>
      <!-- The image whose members take part; only its place in the build order is used. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-distribution</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-servers</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-harness</artifactId></dependency>
    <dependency>
      <!-- Only for classes that need no other library. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-testkit</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- For the script "chaos". -->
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
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <TENON_JAVA_OPTS>${test.server}</TENON_JAVA_OPTS>
            <TENON_UTIL_OPTS>${test.compiler}</TENON_UTIL_OPTS>
          </environmentVariables>
          <systemPropertyVariables>
            <tenon.image>${project.basedir}/../../target/tenon</tenon.image>
            <tenon.chaos.seconds>${tenon.chaos.seconds}</tenon.chaos.seconds>
            <tenon.chaos.members>${tenon.chaos.members}</tenon.chaos.members>
            <tenon.chaos.without>${tenon.chaos.without}</tenon.chaos.without>
            <tenon.chaos.tenon>${tenon.chaos.tenon}</tenon.chaos.tenon>
            <tenon.chaos.tenon.joining>${tenon.chaos.tenon.joining}</tenon.chaos.tenon.joining>
            <!-- Only properties that begin with "tenon." reach the runs with faults, which keep their short deadline. -->
            <chaos.call.millis>20000</chaos.call.millis>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
