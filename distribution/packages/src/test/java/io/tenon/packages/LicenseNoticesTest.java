package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts that collect notices on small imitations of jars and of etcdctl. */
@EnabledOnOs(OS.LINUX)
@Tag("full")
class LicenseNoticesTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "org.example.library-1.0,               META-INF/NOTICE, org.example.library-1.0/NOTICE",
        "com.google.protobuf.protobuf-java-1.0, Message.class,   protobuf/LICENSE"})
    void noticeComesFromTheJarOrFromTheTable(String jar, String entry, String notice) throws IOException {
        collect(jar, entry).ok();
        assertTrue(Files.exists(folder.resolve("out/notices").resolve(notice)));
    }

    @ParameterizedTest
    @CsvSource({
        "org.example.library-1.0,    License.class,  contains no notice",
        "org.example.library-1.0,    LICENSE lib.so, contains native code",
        "org.rocksdb.rocksdbjni-0.1, lib.so,         contains native code",
        "io.netty.netty-other-1.0,   lib.so,         contains native code",
        "info.picocli.picocli-1.0,   Command.class,  needs texts/Apache-2.0.txt"})
    void missingNoticeFailsTheBuild(String jar, String entries, String reason) throws IOException {
        CommandResult result = collect(jar, entries.split(" "));
        assertEquals(1, result.exitCode());
        assertTrue(result.err().contains(jar + " " + reason), result.err());
    }

    @Test
    void recordedGoModuleIsListedWithItsVersion() throws IOException {
        describeEtcdctl("\ndep\tgithub.com/golang-jwt/jwt/v4\tv4.5.0\th1:sum\n");
        assertTrue(Files.readAllLines(folder.resolve("out/modules")).contains("github.com/golang-jwt/jwt/v4 v4.5.0"));
        assertFalse(Files.exists(folder.resolve("out/without-notice")));
    }

    @Test
    void goModuleIsFoundByItsSourceFiles() throws IOException {
        describeEtcdctl("\0go.uber.org/zap/zapcore/core.go\0");
        assertTrue(Files.readString(folder.resolve("out/go.uber.org+zap.txt")).contains("Uber"));
    }

    @Test
    void unknownGoModuleIsReported() throws IOException {
        describeEtcdctl("\ndep\texample.org/module\tv1.0.0\th1:sum\n");
        assertEquals("example.org/module\n", Files.readString(folder.resolve("out/without-notice")));
    }

    private CommandResult collect(String jar, String... entries) throws IOException {
        assumeTrue(CommandResult.of("sh", "-c", "command -v jq && command -v unzip").exitCode() == 0, "jq or unzip is not installed");
        Path bom = Files.writeString(folder.resolve("with-texts.json"), "{\"components\": []}");
        try (var zip = new ZipOutputStream(Files.newOutputStream(Files.createDirectory(folder.resolve("jars")).resolve(jar + ".jar")))) {
            for (String entry : entries) {
                zip.putNextEntry(new ZipEntry(entry));
            }
        }
        return CommandResult.of("archive/licenses", bom.toString(), folder.resolve("out").toString(), folder.toString());
    }

    private void describeEtcdctl(String content) throws IOException {
        Path etcdctl = Files.writeString(folder.resolve("etcdctl"), content);
        CommandResult.of("container/describe-etcdctl", etcdctl.toString(), folder.resolve("out").toString()).ok();
    }
}
