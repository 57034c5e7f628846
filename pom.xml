<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.tenon</groupId>
  <artifactId>tenon</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Tenon</name>
  <description>etcd as a microkernel: a small kernel hosting bundles that can be swapped while the cluster serves.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>kernel</module>
    <module>bundles</module>
    <module>distribution/server/classpath</module>
    <module>distribution/server/cli</module>
    <module>distribution/tests/harness</module>
    <!-- Before the image, which takes it in. -->
    <module>distribution/tools/bench</module>
    <module>distribution/tools/offline</module>
    <module>distribution/tools/gateway</module>
    <module>distribution/tools/takeover</module>
    <module>distribution/tools/setup</module>
    <module>distribution/libraries/map-engine</module>
    <module>distribution/tools/bnd-plugin</module>
    <module>distribution/tools/sdk</module>
    <module>distribution</module>
  </modules>

  <properties>
    <!-- The version of Tenon. Exported packages have versions of their own, which do not follow it. -->
    <revision>0.5.0</revision>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2025-11-01T00:00:00Z</project.build.outputTimestamp>
    <!-- Maven Central asks for the address of the project, which has none yet: a release sets this. -->
    <tenon.url>https://tenon.invalid/tenon</tenon.url>
    <maven.compiler.release>25</maven.compiler.release>

    <!-- Bundle-SymbolicName and root package of a bundle module. -->
    <bundle.name>set.me.in.the.module</bundle.name>
    <!-- Folder of a bundle in the image, which begins with its start level. -->
    <bundle.folder>1-libraries</bundle.folder>
    <!-- Only generated code switches these off. -->
    <java.lint>-Xlint:all,-processing,-serial,-exports,-requires-automatic,-classfile,-path</java.lint>
    <java.warnings.fail>true</java.warnings.fail>
    <maven.javadoc.failOnWarnings>true</maven.javadoc.failOnWarnings>
    <!-- Error Prone's checks that are switched off, each with the reason. The comments span the line ends, so that the options are one line. -->
    <java.checks.off><!--
      -->-Xep:AnnotateFormatMethod:OFF     <!-- its annotation would be a dependency of the code
      -->-Xep:ArrayRecordComponent:OFF     <!-- records carry arrays whose owner is documented, and none is compared by content
      -->-Xep:AvoidCommonTypeNames:OFF     <!-- a type has the name that fits in its own package or class
      -->-Xep:ByteBufferBackingArray:OFF   <!-- buffers whose array is taken are allocated on the heap beside it, and begin at 0
      -->-Xep:CanonicalDuration:OFF        <!-- durations that stand side by side have the same unit
      -->-Xep:EnumOrdinal:OFF              <!-- the order of such an enum is that of the numbers in messages and files, or of versions
      -->-Xep:FutureReturnValueIgnored:OFF <!-- the last stage answers or logs, and Netty ends a connection whose write fails
      -->-Xep:InlineFormatString:OFF       <!-- names of files are constants that stand together
      -->-Xep:JdkObsolete:OFF              <!-- OSGi and JNDI take properties as a Hashtable
      -->-Xep:MissingSummary:OFF           <!-- where the name of a method says it all, Javadoc has its tags alone
      -->-Xep:NonApiType:OFF               <!-- TreeMap in a signature says that rows are sorted, and by their bytes
      -->-Xep:NonAtomicVolatileUpdate:OFF  <!-- a volatile number has one thread that writes it, and others that read
      -->-Xep:OperatorPrecedence:OFF       <!-- the precedence of && and ||, and of + and <<, is taken as known
      -->-Xep:ReferenceEquality:OFF        <!-- == asks for the same provider, bundle or list, not for an equal one
      -->-Xep:RefactorSwitch:OFF           <!-- cases that are blocks return by themselves
      -->-Xep:StringSplitter:OFF           <!-- empty strings at the end are not wanted, and Guava is for gRPC alone
      -->-Xep:SystemConsoleNull:OFF        <!-- Java 25 answers null again where there is no terminal
      -->-Xep:UnnecessaryLambda:OFF        <!-- a constant gives a function its name
    --></java.checks.off>
    <!-- The phase in which the server's AOT cache is trained. -->
    <aot.phase>prepare-package</aot.phase>
    <!-- How much tests log; -Dtest.log=DEBUG to look closer. -->
    <test.log>WARN</test.log>
    <!-- Tests that go on for minutes are tagged; the profile of that name runs them too, and gives others more cases to try. -->
    <test.long>false</test.long>
    <!-- JVMs for the tests of a module. Two modules are built at a time, and each further JVM has to warm up, so only modules with long tests have more. -->
    <test.forks>1</test.forks>
    <!-- "mvn verify" runs the unit tests without these tags, and the integration tests with the tag "smoke". The profile "full" runs the others too. -->
    <test.left.out>long,full</test.left.out>
    <test.integration>smoke</test.integration>
    <!-- No test of "mvn verify" needs another program. -->
    <test.fetch.skip>true</test.fetch.skip>
    <!-- Failsafe does not read skipTests. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- etcd and its tools, which -Pfull fetches: tests that need them are skipped where they cannot be had, or the build fails if they are "required". -->
    <test.programs>optional</test.programs>
    <!-- Felix reads Unsafe, Netty loads native code: both are known, neither should fill the log. -->
    <test.jvm>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED -Xmx1g -XX:+UseSerialGC ${test.pages} -Dtest.log=${test.log} ${test.compiler}</test.jvm>
    <!-- On a virtual machine, huge pages save a quarter of the processor time of unit tests. A system without them would print a warning. -->
    <test.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=error</test.pages>
    <!-- Most tests and their servers end before the optimizing compiler pays, which would take a third of the processor time. The long profile has it. -->
    <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
    <!-- A seventh less processor time for each start of a server: it compiles methods later, none ahead of their use, and maps its AOT cache at a fixed address. -->
    <test.thresholds>-XX:Tier3InvocationThreshold=600 -XX:Tier3MinInvocationThreshold=300 -XX:Tier3CompileThreshold=3000 -XX:Tier3BackEdgeThreshold=10000</test.thresholds>
    <test.server>${test.compiler} ${test.thresholds} -XX:-AOTReplayTraining -XX:ArchiveRelocationMode=0</test.server>

    <!-- The reason for each version is in docs/adr/0001-dependencies.md. -->
    <felix.framework.version>8.1.0</felix.framework.version>
    <felix.scr.version>2.3.0</felix.scr.version>
    <grpc.version>1.86.0</grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.37.1</protobuf.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jetty.version>12.1.16</jetty.version>
    <junit.version>5.14.4</junit.version>
    <bnd.version>7.5.0</bnd.version>
    <pax.exam.version>4.14.0</pax.exam.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <zstd.version>1.6.0-3</zstd.version>
    <accp.version>2.5.0</accp.version>
    <jline.version>4.7.1</jline.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <opentelemetry.version>1.68.0</opentelemetry.version>
    <errorprone.version>2.54.0</errorprone.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Kernel -->
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-wire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-member</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-servers</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-launcher</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-classpath</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-testkit</artifactId><version>${project.version}</version></dependency>
      <!-- Bundles that other modules build against -->
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-encryption</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-wal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-mvstore</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-memory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-bolt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-storage-rocksdb</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-mvcc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lease</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-auth</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-v2store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-watch</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-listener</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-membership</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-raft-priority</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-rollout</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-backup-directory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-grpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-bolt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-commands</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-tls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-bcrypt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-json</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-lz4</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-yaml</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-lib-rocksdb</artifactId><version>${project.version}</version></dependency>

      <!-- Tests and tools of the distribution -->
      <dependency><groupId>io.tenon</groupId><artifactId>tenon-harness</artifactId><version>${project.version}</version></dependency>

      <!-- OSGi: framework and services -->
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><version>${felix.framework.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><version>${felix.scr.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.runtime</artifactId><version>1.1.6</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.shell</artifactId><version>1.1.4</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.command</artifactId><version>1.1.2</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId><version>1.3.0</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId><version>1.2.0</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><version>1.5.1</version></dependency>
      <!-- OSGi: compile time only -->
      <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId><version>8.0.0</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>1.5.1</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.bundle</artifactId><version>2.0.0</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.versioning</artifactId><version>1.1.2</version></dependency>

      <!-- Libraries -->
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>3.2</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.28.0</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>0.9.7</version></dependency>
      <dependency><groupId>at.favre.lib</groupId><artifactId>bcrypt</artifactId><version>0.10.2</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>failureaccess</artifactId><version>1.0.3</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.17.1</version></dependency>
      <dependency>
        <groupId>software.amazon.cryptools</groupId><artifactId>AmazonCorrettoCryptoProvider</artifactId><version>${accp.version}</version>
        <classifier>linux-x86_64</classifier>
      </dependency>
      <dependency><groupId>com.h2database</groupId><artifactId>h2-mvstore</artifactId><version>2.6.260</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-http</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-io</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-util</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-unixdomain-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty.websocket</groupId><artifactId>jetty-websocket-core-common</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty.websocket</groupId><artifactId>jetty-websocket-core-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version><type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>

      <!-- Tests -->
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-container-native</artifactId><version>${pax.exam.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>0.8.7</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.84</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>2.2.2</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp-maven-plugin</artifactId>
          <version>1.1.0</version>
          <executions>
            <execution>
              <!-- Maven prints the id with the incompatible changes. -->
              <id>types of the manual stay as released, see Contracts in docs/internals/changing.md</id>
              <goals><goal>cmp</goal></goals>
            </execution>
          </executions>
          <configuration>
            <oldVersion><file><path>${project.basedir}/src/released/${project.artifactId}.jar</path></file></oldVersion>
            <newVersion><file><path>${project.build.directory}/${project.build.finalName}.jar</path></file></newVersion>
            <parameter>
              <!-- An abstract method that is added to an interface breaks sources only, until it is called. -->
              <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            </parameter>
            <skipDiffReport>true</skipDiffReport>
            <skipHtmlReport>true</skipHtmlReport>
            <skipMarkdownReport>true</skipMarkdownReport>
            <skipXmlReport>true</skipXmlReport>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <failOnWarning>${java.warnings.fail}</failOnWarning>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>${java.lint}</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>${test.forks}</forkCount>
            <argLine>${test.jvm}</argLine>
            <excludedGroups>${test.left.out}</excludedGroups>
            <!-- A script that a test calls must not start a second Maven in this tree. -->
            <environmentVariables><TENON_NO_BUILD>true</TENON_NO_BUILD></environmentVariables>
            <systemPropertyVariables>
              <tenon.version>${project.version}</tenon.version>
              <tenon.test.long>${test.long}</tenon.test.long>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>${test.forks}</forkCount>
            <groups>${test.integration}</groups>
            <argLine>${test.jvm}</argLine>
            <excludedGroups>${test.left.out}</excludedGroups>
            <!-- A script that a test calls must not start a second Maven in this tree. -->
            <environmentVariables><TENON_NO_BUILD>true</TENON_NO_BUILD></environmentVariables>
            <systemPropertyVariables>
              <tenon.version>${project.version}</tenon.version>
              <tenon.test.long>${test.long}</tenon.test.long>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <!-- These three make an artifact ready for Maven Central. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>1.10.2</version>
          <configuration>
            <flattenMode>resolveCiFriendliesOnly</flattenMode>
            <updatePomFile>true</updatePomFile>
            <outputDirectory>${project.build.directory}</outputDirectory>
            <flattenedPomFilename>published.pom</flattenedPomFilename>
          </configuration>
          <executions><execution><phase>package</phase><goals><goal>flatten</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration><detectOfflineLinks>false</detectOfflineLinks><quiet>true</quiet></configuration>
          <executions><execution><goals><goal>jar</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
        </plugin>
        <!-- Instructions common to all bundles. A bnd.bnd beside the module's pom adds to them; it exports nothing unless it says so. -->
        <plugin>
          <groupId>biz.aQute.bnd</groupId>
          <artifactId>bnd-maven-plugin</artifactId>
          <version>${bnd.version}</version>
          <executions>
            <execution>
              <id>manifest</id>
              <goals><goal>bnd-process</goal></goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>25</version>
                  <message>Maven has to run on a JDK 25 or newer. Set JAVA_HOME to one.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>3.10</version>
                  <message>Maven 3.10 or newer is needed. Install it from https://maven.apache.org.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- An installed POM needs the value of "revision" as the version of its parent. -->
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId></plugin>
      <plugin>
        <!-- The image and the scripts take all jars of a folder, so those that a build of another version has left must go. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>other-versions</id>
            <phase>initialize</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>tenon-*.*</include>
                    <include>bundles/tenon-*.jar</include>
                    <include>lib/tenon-*.jar</include>
                    <include>image/lib/*/tenon-*.jar</include>
                  </includes>
                  <excludes>
                    <exclude>**/*-${project.version}.*</exclude>
                    <exclude>**/*-${project.version}-*</exclude>
                  </excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
          <execution>
            <!-- The same holds for the jars of libraries after their update. The build copies the current ones again, with the same times. -->
            <id>libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>bundles/*.jar</include>
                    <include>lib/*.jar</include>
                    <include>image/lib/*/*.jar</include>
                  </includes>
                  <excludes><exclude>**/tenon-*.jar</exclude></excludes>
                </fileset>
                <fileset>
                  <!-- The server loses all jars, because a bundle may also have been removed, or moved to another folder. -->
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>tenon/lib/**/*.jar</include>
                    <include>tenon/bundles/*/*.jar</include>
                    <!-- The script "tenon" keeps the checksum of the sources that it has built, which may not be those of this build. -->
                    <include>sources.cksum</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
      <plugin>
        <!-- Here, in the first project of all, so that a machine which cannot have them says so at once, and not after a quarter of an hour. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>test-programs</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${test.fetch.skip}</skip>
              <executable>${project.basedir}/distribution/tests/programs/fetch</executable>
              <arguments>
                <argument>${test.programs}</argument>
                <!-- Without integration tests there is nothing to fetch. -->
                <argument>${skipTests}</argument>
                <argument>${skipITs}</argument>
                <argument>${maven.test.skip}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>test-kubernetes</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${test.fetch.skip}</skip>
              <executable>${project.basedir}/distribution/tests/programs/fetch-kubernetes</executable>
              <arguments>
                <argument>${test.programs}</argument>
                <argument>${skipTests}</argument>
                <argument>${skipITs}</argument>
                <argument>${maven.test.skip}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>test-deployment-tools</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${test.fetch.skip}</skip>
              <executable>${project.basedir}/distribution/tests/programs/fetch-deployment-tools</executable>
              <arguments>
                <argument>${test.programs}</argument>
                <argument>${skipTests}</argument>
                <argument>${skipITs}</argument>
                <argument>${maven.test.skip}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>test-s3</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${test.fetch.skip}</skip>
              <executable>${project.basedir}/distribution/tests/programs/fetch-s3</executable>
              <arguments>
                <argument>${test.programs}</argument>
                <argument>${skipTests}</argument>
                <argument>${skipITs}</argument>
                <argument>${maven.test.skip}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- -Dserver builds the image and nothing else, in a third of the time. -->
      <id>server</id>
      <activation><property><name>server</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- Each of these three builds a package in distribution/packages/target, and runs no tests. With -Dserver it compiles none either. -->
    <profile>
      <id>runtime</id>
      <activation><property><name>runtime</name></property></activation>
      <properties><skipTests>true</skipTests></properties>
      <modules><module>distribution/packages</module></modules>
    </profile>
    <profile>
      <id>container</id>
      <activation><property><name>container</name></property></activation>
      <properties><skipTests>true</skipTests></properties>
      <modules><module>distribution/packages</module></modules>
    </profile>
    <profile>
      <id>deb</id>
      <activation><property><name>deb</name></property></activation>
      <properties><skipTests>true</skipTests></properties>
      <modules><module>distribution/packages</module></modules>
    </profile>
    <profile>
      <!-- "mvn -Dserver -Dembedded install" installs the library for tests of other programs and no other module, and runs no tests. -->
      <id>embedded</id>
      <activation><property><name>embedded</name></property></activation>
      <properties><skipTests>true</skipTests><maven.install.skip>true</maven.install.skip></properties>
      <modules>
        <module>distribution/libraries/embedded/host</module>
        <module>distribution/libraries/embedded/api</module>
        <module>distribution/libraries/embedded/runtime</module>
      </modules>
    </profile>
    <profile>
      <!-- -Dlint adds Error Prone. As a plugin of javac it would be loaded again for each of a hundred compilations. As Maven's compiler it is loaded once. -->
      <id>lint</id>
      <activation><property><name>lint</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <!-- Maven would pass a property with several options as one argument, so they go through a file. -->
                <id>linter-options</id>
                <phase>initialize</phase>
                <goals><goal>copy-resources</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}/.mvn</directory>
                      <includes><include>error-prone.args</include></includes>
                      <filtering>true</filtering>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerId>javac-with-errorprone</compilerId>
                <compilerArgs combine.children="append">
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>@${project.build.directory}/error-prone.args</arg>
                </compilerArgs>
              </configuration>
              <dependencies>
                <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-javac-errorprone</artifactId><version>2.16.2</version></dependency>
                <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></dependency>
              </dependencies>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <id>house</id>
      <activation><property><name>!server</name></property></activation>
      <modules>
        <module>distribution/tests/simulator</module>
        <module>distribution/tests/members</module>
        <!-- For others to copy; deployed into a running node by the tests that follow. -->
        <module>distribution/template</module>
        <module>distribution/tests/blackbox</module>
        <!-- Modules begin in this order. Those that others wait for come first, so that no core is idle at the end. -->
        <module>distribution/libraries/embedded/host</module>
        <module>distribution/libraries/embedded/api</module>
        <module>distribution/libraries/embedded/runtime</module>
        <module>distribution/packages</module>
        <module>distribution/tests/chaos</module>
        <module>distribution/tests/browser</module>
        <!-- It reads what the others have built. -->
        <module>distribution/tests/tidy</module>
        <!-- Last: it reads the reports of all tests. -->
        <module>distribution/tests/programs</module>
      </modules>
    </profile>
    <profile>
      <!-- The scripts in distribution/tests name a path that only the wanted module has. All other modules are built without their tests. -->
      <id>dependency</id>
      <activation>
        <property><name>test.only</name></property>
        <file><missing>${basedir}/${test.only}</missing></file>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <profile>
      <!-- For distribution/release. Modules have profiles of this name that add sources, Javadoc and licences. -->
      <id>release</id>
      <properties>
        <!-- Generated messages and the contracts do not have a tag for every parameter. Each ordinary build checks the Javadoc of tenon-embedded. -->
        <doclint>none</doclint>
        <maven.javadoc.failOnWarnings>false</maven.javadoc.failOnWarnings>
      </properties>
    </profile>
    <profile>
      <!-- All tests except the long ones. -->
      <id>full</id>
      <properties>
        <test.fetch.skip>false</test.fetch.skip>
        <test.left.out>long</test.left.out>
        <test.integration/>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <test.fetch.skip>false</test.fetch.skip>
        <test.long>true</test.long>
        <test.left.out>none</test.left.out>
        <test.integration/>
        <test.compiler>-XX:TieredStopAtLevel=4</test.compiler>
        <test.server>${test.compiler}</test.server>
      </properties>
    </profile>
  </profiles>
</project>
