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

  <artifactId>tenon-embedded</artifactId>
  <name>Tenon embedded</name>
  <description>An etcd server for tests and for applications that bring their own, with a clock that tests control. One jar without dependencies.</description>
  <url>${tenon.url}</url>
  <scm><url>${tenon.url}</url><connection>scm:git:${tenon.url}.git</connection></scm>
  <developers><developer><name>The Tenon project</name><url>${tenon.url}</url></developer></developers>

  <properties>
    <!-- The profile "embedded" skips the installation of all other modules. -->
    <maven.install.skip>false</maven.install.skip>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <dependency>
      <!-- For @TenonTest and TenonExtension alone; their users have their own version. -->
      <groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope>
    </dependency>
    <!-- These two are packed into the jar; only their place in the build order is used. -->
    <dependency>
      <groupId>io.tenon</groupId><artifactId>tenon-distribution</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.tenon</groupId><artifactId>tenon-embedded-host</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.tenon</groupId><artifactId>tenon-harness</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Clusters of @TenonTest last as long as their JVM, and other tests look for processes that are left. -->
          <reuseForks>false</reuseForks>
          <systemPropertyVariables>
            <tenon.embedded.cache>${project.build.directory}/cache</tenon.embedded.cache>
            <logback.configurationFile>short-log.xml</logback.configurationFile>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <!-- The JVM would generate a class for each concatenation, before the first test. -->
        <configuration><compilerArgs combine.children="append"><arg>-XDstringConcat=inline</arg></compilerArgs></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifestEntries><Automatic-Module-Name>io.tenon.embedded</Automatic-Module-Name></manifestEntries></archive>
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
                <argument>server</argument>
                <argument>${project.build.outputDirectory}</argument>
                <argument>${project.build.outputTimestamp}</argument>
                <argument>${project.version}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The manual shows all public types. -->
      <plugin><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId></plugin>
      <plugin>
        <!-- The installed POM has no parent, and none of the dependencies of this build. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>ossrh</flattenMode>
          <pomElements><dependencies>remove</dependencies><profiles>remove</profiles></pomElements>
        </configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
