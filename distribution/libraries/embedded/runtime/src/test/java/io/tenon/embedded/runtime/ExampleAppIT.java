package io.tenon.embedded.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds {@code distribution/example-app} with the two artifacts as Maven installs them. They get a version of their own in the local repository, so that no
 * installed one is replaced, and are removed again.
 */
class ExampleAppIT {
    private static final String BUILT = System.getProperty("tenon.version");
    private static final String VERSION = BUILT + "-example-" + ProcessHandle.current().pid();
    private static final Path GROUP = Path.of(System.getProperty("tenon.repository"), "io", "tenon");

    @TempDir
    private Path folder;

    @BeforeAll
    static void install() throws IOException {
        install("api", "tenon-embedded", "");
        install("runtime", "tenon-embedded-runtime", "-" + System.getProperty("tenon.classifier"));
    }

    private static void install(String module, String name, String classifier) throws IOException {
        Path built = Path.of("..", module, "target");
        Path installed = Files.createDirectories(GROUP.resolve(name).resolve(VERSION));
        Files.copy(built.resolve(name + "-" + BUILT + classifier + ".jar"), installed.resolve(name + "-" + VERSION + classifier + ".jar"));
        Files.writeString(installed.resolve(name + "-" + VERSION + ".pom"), Files.readString(built.resolve("published.pom")).replace(BUILT, VERSION));
    }

    @AfterAll
    static void uninstall() {
        CommandResult.of("rm", "-r", GROUP.resolve("tenon-embedded/" + VERSION).toString(), GROUP.resolve("tenon-embedded-runtime/" + VERSION).toString()).ok();
    }

    private void assertPasses(Path javaHome, String... more) {
        CommandResult.of("cp", "-R", "../../../example-app/pom.xml", "../../../example-app/src", folder.toString()).ok();
        List<String> command = new ArrayList<>(List.of(System.getProperty("tenon.maven"), "--batch-mode", "--file", folder + "/pom.xml",
                "-Dmaven.repo.local=" + System.getProperty("tenon.repository"), "-Dtenon.version=" + VERSION, "-Dtenon.embedded.cache=" + folder + "/cache",
                "-Dtenon.embedded.aot=false", "-DargLine=-XX:TieredStopAtLevel=1", "test"));
        command.addAll(List.of(more));
        String said = CommandResult.of(command, Map.of("JAVA_HOME", javaHome.toString(), "MAVEN_OPTS", "-XX:TieredStopAtLevel=1"), "").output();
        assertTrue(said.contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0") && said.contains("BUILD SUCCESS"), said);
    }

    @Test
    void passesOnJava25WithSpringBoot4AndJunit6() {
        assertPasses(Path.of(System.getProperty("java.home")));
    }

    @Test
    void passesOnJava17WithJunit5AndTheRuntimeArtifact() throws IOException {
        Path java17 = Stream.ofNullable(new File("/usr/lib/jvm").listFiles()).flatMap(Stream::of).map(File::toPath)
                .filter(home -> home.getFileName().toString().contains("17") && Files.exists(home.resolve("bin/javac"))).findFirst()
                .orElseGet(() -> Assumptions.abort("there is no JDK 17 in /usr/lib/jvm"));
        assertPasses(java17, "-Dspring-boot.version=3.5.16", "-Dtenon.runtime=" + System.getProperty("tenon.classifier"));
        try (Stream<Path> unpacked = Files.walk(folder.resolve("cache"), 2)) {
            assertTrue(unpacked.anyMatch(files -> Files.isExecutable(files.resolve("bin/java"))));
        }
    }
}
