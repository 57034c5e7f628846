package io.tenon.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The name of the AOT cache, which {@code lib/class-path.sh} computes. */
class ClassPathTest {
    private static final String SCRIPT = "home=$1; . src/image/lib/class-path.sh; choose_class_path; take_fingerprint \"$home\"; echo \"$fingerprint\"";

    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(strings = {"lib/tenon-launcher.jar", "lib/felix.jar", "bundles/1-libraries/jetty.jar"})
    void fingerprintFollowsEachJarOfTheClassPath(String jar) throws IOException {
        write("release", "JAVA_VERSION=25");
        write("lib/shared-jars", "./" + Path.of(jar).getFileName());
        write(jar, "old");
        String before = fingerprint();
        write("bundles/5-tools/other.jar", "not on the class path");
        assertEquals(before, fingerprint());
        write(jar, "new");
        assertNotEquals(before, fingerprint());
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(home.resolve(file).getParent());
        Files.writeString(home.resolve(file), text);
    }

    private String fingerprint() {
        return CommandResult.of("sh", "-c", SCRIPT, "sh", home.toString()).ok();
    }
}
