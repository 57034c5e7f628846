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

  <artifactId>tenon-blackbox</artifactId>
  <name>Tenon distribution: black box</name>
  <description>Tests against a started server, with real clients over loopback.</description>

  <properties>
    <!-- Nodes have ports and folders of their own, and half of the time a test waits for one. -->
    <test.forks>3</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <!-- The image under test; only its place in the build order is used. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-distribution</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <!-- What the image is made of stays out of the tests' class path; the launcher would take over their logging. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Deployed into the image; only its place in the build order is used. -->
      <groupId>com.example</groupId>
      <artifactId>storage-example</artifactId>
      <version>1.0.0</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Recovers in the test's own JVM, where a hundred recoveries take seconds. -->
      <groupId>io.tenon</groupId><artifactId>tenon-backup</artifactId><scope>test</scope>
    </dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-backup-s3</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-wire</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tenon</groupId>
      <artifactId>tenon-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Its gRPC is that of jetcd here. -->
      <groupId>io.tenon</groupId>
      <artifactId>tenon-harness</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- For the harness, which calls the shell's socket. -->
      <groupId>io.tenon</groupId><artifactId>tenon-shell</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The messages that a collector of traces gets. -->
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <version>1.11.0-alpha</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.framework</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.ops4j.pax.exam</groupId>
      <artifactId>pax-exam-container-native</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Makes certificates with every mistake there is; the JDK has no public way to make any. -->
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- StandardBundlesIT deploys these. They stay out of the class path, which some tests share with a framework. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>standard-bundles</id>
            <phase>generate-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/standard-bundles</outputDirectory>
              <stripVersion>true</stripVersion>
              <artifactItems>
                <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.log</artifactId><version>1.3.2</version></artifactItem>
                <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.eventadmin</artifactId><version>1.6.4</version></artifactItem>
                <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.metatype</artifactId><version>1.2.4</version></artifactItem>
                <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.webconsole</artifactId><version>5.0.8</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- By chance of their names, long classes begin first then. In the order of the file system, one of them may run alone at the end. -->
          <runOrder>reversealphabetical</runOrder>
          <environmentVariables>
            <TENON_JAVA_OPTS>${test.server}</TENON_JAVA_OPTS>
            <TENON_UTIL_OPTS>${test.compiler}</TENON_UTIL_OPTS>
            <TENON_BENCH_OPTS>${test.compiler}</TENON_BENCH_OPTS>
          </environmentVariables>
          <systemPropertyVariables>
            <tenon.image>${project.basedir}/../../target/tenon</tenon.image>
            <tenon.programs>${test.programs}</tenon.programs>
            <tenon.template>${project.basedir}/../../template/target/storage-example-1.0.0.jar</tenon.template>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
