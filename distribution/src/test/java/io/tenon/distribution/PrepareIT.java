package io.tenon.distribution;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/tenon prepare}. */
class PrepareIT {
    private static final int BAD_FLAG = 2;

    @TempDir
    private Path folder;

    /** Each build runs the command for the image; this adds a folder that is named. */
    @ParameterizedTest
    @ValueSource(strings = {"prepare", "prepare --full"})
    @Tag("long")
    void aotCacheIsCreatedAndReused(String arguments) throws IOException {
        Path learned = folder.resolve("learned");
        List<String> command = Stream.concat(Stream.of(ServerKind.image().resolve("bin/tenon").toString()), Stream.of(arguments.split(" "))).toList();
        String printed = CommandResult.of(command, Map.of("TENON_AOT", learned.toString()), "").ok();
        assertTrue(printed.startsWith("tenon: later starts use " + learned), printed);
        try (Stream<Path> files = Files.list(learned)) {
            assertEquals(2, files.count(), "only the cache of a node and the folder util are left");
        }
        assertTakesClasses(ServerKind.image(), Map.of("TENON_AOT", learned.toString()));
    }

    @Test
    void usableCacheIsNotTrainedAgain() {
        String printed = CommandResult.of(ServerKind.image().resolve("bin/tenon").toString(), "prepare", "--if-needed").ok();
        assertTrue(printed.startsWith("tenon: starts already use " + ServerKind.image().resolve("aot")), printed);
    }

    /** The variables are those of an operator's own cluster. */
    @Test
    @Tag("long")
    void missingCacheOfUtilIsAddedBesideThatOfANode() throws IOException {
        CommandResult.of("cp", "-a", ServerKind.image().resolve("aot").toString(), folder.toString()).ok();
        Path caches = folder.resolve("aot");
        CommandResult.of("rm", "-r", caches.resolve("util").toString()).ok();
        CommandResult.of(List.of(ServerKind.image().resolve("bin/tenon").toString(), "prepare", "--if-needed"),
                Map.of("TENON_AOT", caches.toString(), "ETCDCTL_USER", "root"), "").ok();
        assertTakesClasses(ServerKind.image(), Map.of("TENON_AOT", caches.toString()));
        CommandResult.of("diff", "--recursive", "--brief", "--exclude=util", caches.toString(), ServerKind.image().resolve("aot").toString()).ok();
    }

    @Test
    void utilRunsWithADamagedCacheAndWithoutSharing() throws IOException {
        CommandResult.of("cp", "-a", ServerKind.image().resolve("aot/util").toString(), folder.toString()).ok();
        try (Stream<Path> files = Files.list(folder.resolve("util")); var cache = FileChannel.open(files.findAny().orElseThrow(), StandardOpenOption.WRITE)) {
            cache.write(ByteBuffer.allocate(1 << 20), 1 << 20);
        }
        for (Map<String, String> environment : List.of(Map.of("TENON_AOT", folder.toString()), Map.of("TENON_UTIL_OPTS", "-Xshare:off"))) {
            String printed = CommandResult.of(List.of(ServerKind.image().resolve("bin/tenon").toString(), "util", "version"), environment, "").ok();
            assertTrue(printed.startsWith("etcdutl version: "), printed);
        }
    }

    /** The option that no JVM has ends the training at its first member, and must not count as a sign of a usable cache. */
    @Test
    void unusableCacheIsTrainedAgain() {
        CommandResult result = CommandResult.of(List.of(ServerKind.image().resolve("bin/tenon").toString(), "prepare", "--if-needed"),
                Map.of("TENON_JAVA_OPTS", "-XX:NoSuchOption"), "");
        assertTrue(result.exitCode() == 1 && result.err().contains("does not serve"), result.output());
    }

    @Test
    void archiveContainsManualAndAotCacheForSameJava() {
        Path archive = Path.of("target/tenon-" + VERSION + ".tar.gz").toAbsolutePath();
        CommandResult.of("tar", "-C", folder.toString(), "-xzf", archive.toString()).ok();
        Path home = folder.resolve("tenon-" + VERSION);
        // LinkTest checks that links stay within these files, so a complete copy has working links.
        for (String part : List.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "LICENSE", "docs")) {
            CommandResult.of("diff", "--recursive", "--brief", "../" + part, home.resolve(part).toString()).ok();
        }
        assertTakesClasses(home, Map.of());
    }

    /** With this mode the JVM ends when it cannot use the file, before the flags are parsed. */
    private void assertTakesClasses(Path image, Map<String, String> environment) {
        var mustUseThem = new HashMap<>(environment);
        mustUseThem.put("TENON_JAVA_OPTS", "-XX:AOTMode=on");
        CommandResult refused = CommandResult.of(List.of(image.resolve("bin/tenon").toString(), "--no-such-flag"), mustUseThem, "");
        assertEquals(BAD_FLAG, refused.exitCode(), refused.err());
        mustUseThem.put("TENON_UTIL_OPTS", "-XX:AOTMode=on -Xlog:class+load");
        String loaded = CommandResult.of(List.of(image.resolve("bin/tenon").toString(), "util", "version"), mustUseThem, "").ok();
        assertTrue(loaded.contains(" io.tenon.offline.Util source: shared objects file"), "tenon util does not use its cache");
    }
}
