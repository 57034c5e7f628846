<?xml version="1.0" encoding="UTF-8"?>
<!-- Content of the server image. The folders of bundles begin with their start level (see FrameworkLauncher in distribution/server/cli):

     1-libraries  contracts, messages and libraries, and what runs Declarative Services
     2-runtime    the slots, before anybody asks for them
     3-state      the log, consensus, engines, transports, discovery and state machines
     4-edges      what clients meet
     5-tools      administration; started when the node serves -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
           xsi:schemaLocation="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0 https://maven.apache.org/xsd/assembly-component-2.2.0.xsd">
  <fileSets>
    <fileSet>
      <directory>src/image</directory>
      <outputDirectory>/</outputDirectory>
      <excludes><exclude>bin/**</exclude></excludes>
      <fileMode>0644</fileMode>
      <!-- A folder that others may write to is not trusted, whatever the umask of the build. -->
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>src/image/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>target/shared</directory>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>target/native/META-INF/native</directory>
      <outputDirectory>lib/native</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <!-- The libraries of AWS-LC and of LZ4 have one name on all processors, so each processor has a folder. -->
    <fileSet>
      <directory>target/native/crypto</directory>
      <outputDirectory>lib/native</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>target/native/net/jpountz/util/linux</directory>
      <outputDirectory>lib/native</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <!-- A module below this one adds to the image by leaving bin and lib in its target/image; nothing is added if it is not built. -->
    <fileSet>
      <directory>tools/bench/target/image/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>tools/bench/target/image/lib</directory>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>tools/offline/target/image/lib</directory>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>tools/sdk/target/image/lib</directory>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>..</directory>
      <outputDirectory>/</outputDirectory>
      <!-- The manual has the same paths as in the sources, so that its relative links work. -->
      <includes>
        <include>LICENSE</include>
        <include>README.md</include>
        <include>CHANGELOG.md</include>
        <include>CONTRIBUTING.md</include>
        <include>docs/**</include>
      </includes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
  <dependencySets>
    <!-- The class path: what starts the framework, and logging, which is there before the first bundle. -->
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>io.tenon:tenon-launcher</include>
        <include>io.tenon:tenon-classpath</include>
        <include>io.tenon:tenon-cli</include>
        <include>org.apache.felix:org.apache.felix.framework</include>
        <include>org.slf4j:slf4j-api</include>
        <include>org.slf4j:jul-to-slf4j</include>
        <include>ch.qos.logback:logback-classic</include>
        <include>ch.qos.logback:logback-core</include>
      </includes>
    </dependencySet>
    <!-- Commands of "tenon util" that are no bundles. -->
    <dependencySet>
      <outputDirectory>lib/offline</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <scope>provided</scope>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>io.tenon:tenon-gateway</include>
        <include>io.tenon:tenon-takeover</include>
        <include>io.tenon:tenon-setup</include>
      </includes>
    </dependencySet>
    <!-- Tenon's own bundles: each names its folder in its pom, as bundle.folder. -->
    <dependencySet>
      <outputDirectory>bundles/${artifact.properties.bundle.folder}</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>io.tenon:*</include>
      </includes>
      <excludes>
        <exclude>io.tenon:tenon-launcher</exclude>
        <exclude>io.tenon:tenon-classpath</exclude>
        <exclude>io.tenon:tenon-cli</exclude>
      </excludes>
    </dependencySet>
    <!-- A copy of the flags that each bundle declares, so that a flag can name its bundle after the jar was removed. -->
    <dependencySet>
      <outputDirectory>lib/flags/${artifact.artifactId}</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>io.tenon:*</include>
      </includes>
      <unpack>true</unpack>
      <unpackOptions><includes><include>META-INF/tenon/flags.conf</include></includes></unpackOptions>
    </dependencySet>
    <!-- Libraries that are bundles as they come, and what runs Declarative Services. -->
    <dependencySet>
      <outputDirectory>bundles/1-libraries</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>com.google.protobuf:protobuf-java</include>
        <include>com.google.guava:guava</include>
        <include>com.google.guava:failureaccess</include>
        <include>info.picocli:picocli</include>
        <include>org.eclipse.jetty:jetty-*</include>
        <include>org.apache.felix:org.apache.felix.scr</include>
        <include>org.osgi:org.osgi.util.promise</include>
        <include>org.osgi:org.osgi.util.function</include>
        <include>org.osgi:org.osgi.service.component</include>
      </includes>
    </dependencySet>
    <!-- Administration; started when the node serves. -->
    <dependencySet>
      <outputDirectory>bundles/5-tools</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>org.apache.felix:org.apache.felix.gogo.*</include>
      </includes>
    </dependencySet>
  </dependencySets>
</component>
