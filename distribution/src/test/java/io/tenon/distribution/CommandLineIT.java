package io.tenon.distribution;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What the process says and does before there is a node, and that nothing is on disk then. */
class CommandLineIT {

    @TempDir
    Path folder;

    @Test
    void utilPrintsTheVersionOfTheBuild() throws IOException {
        assertEquals("tenon util " + VERSION, run(Map.of(), "util", "snapshot", "--version").ok());
    }

    @Test
    void versionOutputBeginsLikeEtcd() throws IOException {
        CommandResult tenon = run(Map.of(), "--version");
        assertEquals(0, tenon.exitCode());
        List<String> lines = tenon.out().lines().toList();
        assertEquals("etcd Version: 3.5.33", lines.get(0));
        assertTrue(lines.get(1).matches("Tenon Version: \\d+\\.\\d+\\.\\d+"), lines.get(1));
        assertTrue(lines.get(2).startsWith("Git SHA: "), lines.get(2));
        assertTrue(lines.get(3).startsWith("Java Version: "), lines.get(3));
        assertTrue(lines.get(4).matches("Java OS/Arch: linux/.+"), lines.get(4));
        assertEquals("", tenon.err());
        assertNothingCreated();
    }

    @Test
    void nodeAndUtilCacheNamesBriefly() throws IOException {
        Map<String, String> shown = Map.of("TENON_JAVA_OPTS", "-XshowSettings:all", "TENON_UTIL_OPTS", "-XshowSettings:all");
        for (String settings : List.of(run(shown, "--version").err(), run(shown, "util", "--version").err())) {
            assertTrue(settings.contains("sun.net.inetaddr.ttl = 3\n") && settings.contains("networkaddress.cache.negative.ttl=1\n"), settings);
        }
    }

    /** The JVM reads one such file, and its command line wins over these variables. */
    @Test
    void securityPropertiesOfTheEnvironmentStayInForce(@TempDir Path own) throws IOException {
        Path policy = Files.writeString(own.resolve("policy"), "jdk.tls.disabledAlgorithms=TLSv1.2\n");
        String settings = run(Map.of("TENON_JAVA_OPTS", "-XshowSettings:all", "JAVA_TOOL_OPTIONS", "-Djava.security.properties=" + policy,
                "JDK_JAVA_OPTIONS", "-Dsun.net.inetaddr.ttl=60"), "--version").err();
        assertTrue(settings.contains("jdk.tls.disabledAlgorithms=TLSv1.2\n") && settings.contains("sun.net.inetaddr.ttl = 60\n"), settings);
    }

    @Test
    void helpListsFlagsOnStandardOutput() throws IOException {
        CommandResult tenon = run(Map.of(), "--help");
        assertEquals(0, tenon.exitCode());
        assertTrue(tenon.err().startsWith("Usage:\n"), tenon.err());
        assertTrue(tenon.out().contains("--listen-client-urls 'http://localhost:2379'"), tenon.out());
        assertNothingCreated();
    }

    private static List<Arguments> refusedWords() {
        return List.of(Arguments.of("--nope", 2, "flag provided but not defined: -nope\nUsage:"),
                Arguments.of("--heartbeat-interval abc", 2, "invalid value \"abc\" for flag -heartbeat-interval: parse error\nUsage:"),
                Arguments.of("extra", 1, "\"msg\":\"failed to verify flags\",\"error\":\"'extra' is not a valid flag\"}"),
                Arguments.of("--election-timeout=100", 1, "--election-timeout[100ms] should be at least as 5 times as --heartbeat-interval[100ms]"),
                Arguments.of("--config-file=/none", 1, "\"msg\":\"failed to verify flags\",\"error\":\"open /none: no such file or directory\"}"),
                Arguments.of("grpc-proxy start --namespace=a/", 1, "Error: grpc-proxy --namespace is not served: clients can add the prefix"),
                Arguments.of("--name=zz --initial-cluster=a=http://127.0.0.1:2380", 1,
                        "\"msg\":\"discovery failed\",\"error\":\"couldn't find local name \\\"zz\\\" in the initial cluster configuration\"}"));
    }

    @ParameterizedTest
    @MethodSource("refusedWords")
    void unusableCommandLineIsRefusedWithReason(String words, int exitCode, String said) throws IOException {
        assertRefused(exitCode, said, Map.of(), words.split(" "));
    }

    @Test
    void variableAndFlagTogether() throws IOException {
        assertRefused(1, "{\"level\":\"fatal\",", Map.of("ETCD_NAME", "a"), "--name=b");
    }

    @Test
    void impossibleDataDirectory() throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        assertRefused(1, "\"msg\":\"cannot create data directory " + file + ": " + file + ": not a directory\"}", Map.of(),
                "--data-dir=" + file);
    }

    @Test
    void missingJavaIsReportedWithRemedy() throws IOException {
        Path bin = Files.createDirectories(folder.resolve("image/bin"));
        Path lib = Files.createDirectories(folder.resolve("image/lib"));
        Files.copy(ServerKind.image().resolve("bin/tenon"), bin.resolve("tenon"));
        String search = Files.readString(ServerKind.image().resolve("lib/find-java.sh"));
        Files.writeString(lib.resolve("find-java.sh"), search.replace("JAVA_MIN=25", "JAVA_MIN=999"));
        CommandResult result = CommandResult.of("sh", bin.resolve("tenon").toString());
        assertEquals(1, result.exitCode());
        String said = result.output();
        assertTrue(said.startsWith("tenon: needs Java 999 or newer and found none. Install one"), said);
    }

    @Test
    void archiveUnpackedOverAnotherIsReportedWithRemedy() throws IOException {
        Path script = Files.copy(ServerKind.image().resolve("bin/tenon"), Files.createDirectory(folder.resolve("bin")).resolve("tenon"));
        Path lib = Files.createDirectory(folder.resolve("lib"));
        Files.createFile(lib.resolve("tenon-launcher-0.1.0.jar"));
        Files.createFile(lib.resolve("tenon-launcher-0.2.0.jar"));
        CommandResult result = CommandResult.of("sh", script.toString(), "--version");
        assertEquals(1, result.exitCode());
        assertTrue(result.err().contains("-0.1.0.jar and lib/tenon-launcher-0.2.0.jar. Unpack the archive into an empty folder"), result.err());
    }

    @Test
    void installationIsFoundThroughLinkedFolderAndWithCdpath() throws IOException {
        Files.createSymbolicLink(folder.resolve("bin"), ServerKind.image().resolve("bin").toAbsolutePath());
        String version = CommandResult.of("env", "--chdir", folder.toString(), "CDPATH=.", "bin/tenon", "--version").ok();
        assertTrue(version.contains("Tenon Version: " + VERSION), version);
    }

    /** Runs the command in an empty folder. */
    private CommandResult run(Map<String, String> environment, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", "--chdir", Files.createDirectories(folder.resolve("work")).toString(),
                ServerKind.image().resolve("bin/tenon").toString()));
        command.addAll(List.of(arguments));
        return CommandResult.of(command, environment, "");
    }

    private void assertNothingCreated() throws IOException {
        try (var files = Files.list(folder.resolve("work"))) {
            assertEquals(List.of(), files.toList());
        }
    }

    private void assertRefused(int exitCode, String said, Map<String, String> environment, String... arguments) throws IOException {
        CommandResult tenon = run(environment, arguments);
        assertEquals(exitCode, tenon.exitCode(), tenon.err());
        assertTrue(tenon.err().contains(said), tenon.err());
        assertEquals("", tenon.out());
        assertNothingCreated();
    }
}
