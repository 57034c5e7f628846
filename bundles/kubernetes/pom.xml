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

  <artifactId>tenon-kubernetes</artifactId>
  <name>Tenon bundle: kubernetes</name>
  <description>Restores objects of Kubernetes safely.</description>

  <properties>
    <bundle.name>io.tenon.kubernetes</bundle.name>
    <bundle.category>Undo and backup</bundle.category>
    <bundle.folder>5-tools</bundle.folder>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-json</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-yaml</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>provided</scope></dependency>
    <dependency>
      <!-- Read by the build alone, for the names of the fields of Kubernetes objects. -->
      <groupId>io.kubernetes</groupId>
      <artifactId>client-java-proto</artifactId>
      <version>27.0.1</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>kubernetes-schema</id>
            <phase>process-classes</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>false</skip>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>compile</classpathScope>
              <arguments>
                <argument>--sun-misc-unsafe-memory-access=allow</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>io.tenon.kubernetes.build.KubernetesSchema</argument>
                <argument>${project.build.outputDirectory}/kubernetes-schema.json</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <excludes><exclude>io/tenon/kubernetes/build/**</exclude></excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
