<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenon</groupId>
    <artifactId>tenon</artifactId>
    <version>${revision}</version>
    <relativePath>../../../../pom.xml</relativePath>
  </parent>

  <artifactId>tenon-embedded-runtime</artifactId>
  <name>Tenon embedded runtime</name>
  <description>A Java runtime for the server of tenon-embedded, for machines without Java 25. Its classifier names the system.</description>
  <url>${tenon.url}</url>
  <scm><url>${tenon.url}</url><connection>scm:git:${tenon.url}.git</connection></scm>
  <developers><developer><name>The Tenon project</name><url>${tenon.url}</url></developer></developers>

  <licenses>
    <license>
      <name>GPL-2.0-only WITH Classpath-exception-2.0</name>
      <url>https://openjdk.org/legal/gplv2+ce.html</url>
    </license>
  </licenses>

  <properties>
    <!-- The profile "embedded" skips the installation of all other modules. -->
    <maven.install.skip>false</maven.install.skip>
    <runtime.classifier>linux-x64</runtime.classifier>
    <runtime.classes>${project.build.directory}/runtime-classes</runtime.classes>
  </properties>

  <!-- The test of the example is here, because it needs both artifacts. -->
  <dependencies>
    <dependency>
      <groupId>io.tenon</groupId><artifactId>tenon-embedded</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <tenon.classifier>${runtime.classifier}</tenon.classifier>
            <tenon.repository>${settings.localRepository}</tenon.repository>
            <tenon.maven>${maven.home}/bin/mvn</tenon.maven>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>pack</id>
            <phase>prepare-package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>false</skip>
              <executable>${project.basedir}/../pack</executable>
              <arguments>
                <argument>runtime</argument>
                <argument>${runtime.classes}</argument>
                <argument>${project.build.outputTimestamp}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Maven Central wants a main jar, sources and Javadoc of every artifact. There is no code, so these three have a README. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>runtime</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>${runtime.classifier}</classifier><classesDirectory>${runtime.classes}</classesDirectory></configuration>
          </execution>
          <execution><id>sources</id><goals><goal>jar</goal></goals><configuration><classifier>sources</classifier></configuration></execution>
          <execution><id>javadoc</id><goals><goal>jar</goal></goals><configuration><classifier>javadoc</classifier></configuration></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>ossrh</flattenMode>
          <pomElements><dependencies>remove</dependencies><profiles>remove</profiles></pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>aarch64</id>
      <activation><os><arch>aarch64</arch></os></activation>
      <properties><runtime.classifier>linux-aarch64</runtime.classifier></properties>
    </profile>
  </profiles>
</project>
