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

  <artifactId>tenon-console</artifactId>
  <name>Tenon bundle: console</name>
  <description>Serves the web console.</description>

  <properties>
    <bundle.name>io.tenon.console</bundle.name>
    <bundle.category>Administration</bundle.category>
    <bundle.folder>5-tools</bundle.folder>
    <web.libraries>${project.build.outputDirectory}/console-web/lib</web.libraries>
  </properties>

  <dependencies>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-commands</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-http</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-tls</artifactId></dependency>
    <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-json</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-http</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-io</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-util</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.runtime</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Each WebJar is named with its version: their own dependencies are ranges. The import map in index.html names these files. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>web-libraries</id>
            <phase>generate-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>lit-html</artifactId><version>3.3.2</version>
                  <includes>**/3.3.2/lit-html.js,**/LICENSE</includes>
                  <outputDirectory>${web.libraries}/lit-html</outputDirectory>
                  <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                </artifactItem>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>lit-element</artifactId><version>4.2.2</version>
                  <includes>**/4.2.2/lit-element.js,**/LICENSE</includes>
                  <outputDirectory>${web.libraries}/lit-element</outputDirectory>
                  <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                </artifactItem>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>lit__reactive-element</artifactId><version>2.1.2</version>
                  <includes>**/2.1.2/reactive-element.js,**/2.1.2/css-tag.js,**/LICENSE</includes>
                  <outputDirectory>${web.libraries}/reactive-element</outputDirectory>
                  <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                </artifactItem>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version>
                  <includes>**/uPlot.iife.min.js,**/uPlot.min.css,**/LICENSE</includes>
                  <outputDirectory>${web.libraries}/uplot</outputDirectory>
                  <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
