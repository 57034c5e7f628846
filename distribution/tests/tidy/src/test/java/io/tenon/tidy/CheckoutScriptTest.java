package io.tenon.tidy;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a copy of {@code ./tenon} in a small source tree. Maven is a script that installs a server, which prints its arguments and its input. */
class CheckoutScriptTest {
    private static final String SOURCE = "bundles/a/src/main/java/Queue.java";
    private static final String INSTALL = "mkdir -p distribution/target/tenon/bin; cp server distribution/target/tenon/bin/tenon";

    private final Map<String, String> environment = new HashMap<>();
    private Path tree;

    @BeforeEach
    void createTree(@TempDir Path folder) throws IOException {
        tree = folder.resolve("my checkout");
        for (String script : List.of("tenon", "distribution/tests/build.sh", "distribution/src/image/lib/find-java.sh")) {
            Files.createDirectories(tree.resolve(script).getParent());
            Files.copy(SourceTree.here().root().resolve(script), tree.resolve(script), COPY_ATTRIBUTES);
        }
        for (String file : List.of("pom.xml", "bnd.bnd", ".mvn/maven.config", "kernel/pom.xml", SOURCE, "builds")) {
            write(file, "");
        }
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        program("jdk/bin/java", "");
        program("jdk/bin/javac", "");
        program("server", "printf '<%s>' \"$@\"; cat; [ \"$1\" != fail ] || exit 7");
        maven(INSTALL);
        environment.putAll(Map.of("PATH", tree.resolve("bin") + ":" + System.getenv("PATH"), "TENON_JAVA_HOME", tree.resolve("jdk").toString(),
                "TENON_NO_BUILD", ""));
    }

    private Path write(String name, String content) throws IOException {
        Files.createDirectories(tree.resolve(name).getParent());
        return Files.writeString(tree.resolve(name), content);
    }

    private void program(String name, String commands) throws IOException {
        Files.setPosixFilePermissions(write(name, "#!/bin/sh\n" + commands + "\n"), PosixFilePermissions.fromString("rwx------"));
    }

    private void maven(String commands) throws IOException {
        program("bin/mvn", "echo build >> builds; cat; echo '[INFO] Building Tenon bundle: a 1.0.0     [3/9]'\n" + commands);
    }

    private CommandResult tenon(String... arguments) {
        List<String> command = new ArrayList<>(List.of(tree.resolve("tenon").toString()));
        command.addAll(List.of(arguments));
        return CommandResult.of(command, environment, "input");
    }

    private int builds() throws IOException {
        return Files.readAllLines(tree.resolve("builds")).size();
    }

    private Process startInBackground(String errorFile) throws IOException {
        ProcessBuilder builder = ChildProcess.builder(List.of(tree.resolve("tenon").toString(), "serve"));
        builder.environment().putAll(environment);
        return builder.redirectError(tree.resolve(errorFile).toFile()).start();
    }

    @Test
    void serverGetsArgumentsAndInputAfterTheBuild() throws IOException {
        CommandResult first = tenon("shell", "-c", "a  b", "");
        assertEquals("<shell><-c><a  b><>input", first.out());
        assertTrue(first.err().contains("[3/9] Tenon bundle: a\n"), first.err());
        CommandResult second = tenon("fail");
        assertEquals(7, second.exitCode());
        assertEquals("", second.err());
        assertEquals(1, builds());
    }

    @ParameterizedTest
    @ValueSource(strings = {SOURCE, "bundles/a/src/main/resources/new", "pom.xml", "bundles/a/bnd.bnd", "distribution/src/image/conf/jvm.options"})
    void changedSourceIsBuilt(String file) throws IOException {
        tenon().ok();
        write(file, "changed");
        tenon().ok();
        assertEquals(2, builds());
    }

    @ParameterizedTest
    @ValueSource(strings = {SOURCE, "distribution/target/tenon/bin/tenon"})
    void deletedFileCausesABuild(String file) throws IOException {
        tenon().ok();
        Files.delete(tree.resolve(file));
        tenon().ok();
        assertEquals(2, builds());
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "bundles/a/src/test/java/QueueTest.java", "bundles/a/target/pom.xml", "bundles/a/src/main/java/.Queue.java.swp"})
    void otherFilesCauseNoBuild(String file) throws IOException {
        tenon().ok();
        write(file, "changed");
        tenon().ok();
        assertEquals(1, builds());
    }

    @Test
    void changeDuringABuildCausesAnotherOne() throws IOException {
        maven(INSTALL + "; echo changed > " + SOURCE);
        tenon().ok();
        tenon().ok();
        assertEquals(2, builds());
    }

    @Test
    void failedBuildShowsItsErrorAndRunsNothing() throws IOException {
        tenon().ok();
        write(SOURCE, "broken");
        maven("echo '[ERROR] Queue.java:[1,1] cannot find symbol'; exit 1");
        CommandResult failed = tenon("serve");
        assertEquals(1, failed.exitCode());
        assertEquals("", failed.out());
        assertTrue(failed.err().contains("cannot find symbol") && failed.err().contains("target/build.log"), failed.err());
        // The failed build may have replaced some of the jars.
        write(SOURCE, "");
        maven(INSTALL);
        tenon().ok();
        assertEquals(3, builds());
    }

    @Test
    void jarsOfARunningServerAreNotReplaced() throws IOException, InterruptedException {
        Process server = startInBackground("errors");
        try {
            assertEquals('<', server.getInputStream().read());
            write(SOURCE, "changed");
            CommandResult shell = tenon("shell");
            assertEquals("<shell>input", shell.out());
            assertTrue(shell.err().contains("Stop it to get your changes"), shell.err());
            assertEquals(1, builds());
        } finally {
            server.getOutputStream().close();
            server.waitFor();
        }
        tenon().ok();
        assertEquals(2, builds());
    }

    @Test
    void secondRunWaitsForTheBuildOfTheFirst() throws IOException, InterruptedException {
        maven("touch building; until grep -qs Waiting errors; do sleep 0.1; done; " + INSTALL);
        Process first = startInBackground("first-errors");
        Await.until("the build", () -> Files.exists(tree.resolve("building")));
        for (Process run : List.of(startInBackground("errors"), first)) {
            run.getOutputStream().close();
            assertEquals(0, run.waitFor());
        }
        assertEquals(1, builds());
    }

    @Test
    void missingJdkAndMavenAreBothNamed() throws IOException {
        Files.delete(tree.resolve("bin/mvn"));
        CommandResult.of(List.of("sh", "-ec", "for p in bash readlink dirname flock find cksum sort; do ln -s \"$(command -v $p)\" \"$0\"; done",
                tree.resolve("bin").toString()), Map.of(), "").ok();
        environment.put("PATH", tree.resolve("bin").toString());
        // The search would find the JDK that runs this test.
        Path search = tree.resolve("distribution/src/image/lib/find-java.sh");
        Files.writeString(search, Files.readString(search) + "JAVA_MIN=999\n");
        CommandResult refused = tenon();
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains("A JDK 999 or newer is needed") && refused.err().contains("Maven 3.10 or newer is needed"), refused.err());
        assertFalse(Files.exists(tree.resolve("target")));
    }
}
