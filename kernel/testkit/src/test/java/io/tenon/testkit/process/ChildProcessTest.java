package io.tenon.testkit.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.tenon.servers.ChildProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class ChildProcessTest {
    private static final long LIMIT_SECONDS = 60;
    /** The child ignores signals of a terminal, and starts a child, too. */
    private static final List<String> STUBBORN = List.of("sh", "-c", "trap '' HUP INT TERM; sleep 3600 & echo $$ $!; wait");

    /** A JVM with children that prints their process ids. */
    static final class Parent {
        private Parent() {
        }

        public static void main(String[] arguments) throws IOException, InterruptedException {
            ChildProcess.builder(STUBBORN).inheritIO().start().waitFor();
        }
    }

    private static List<ProcessHandle> started(BufferedReader said) throws IOException {
        return List.of(said.readLine().split(" ")).stream().map(id -> ProcessHandle.of(Long.parseLong(id)).orElseThrow()).toList();
    }

    private static void awaitEnd(List<ProcessHandle> processes) throws Exception {
        CompletableFuture.allOf(processes.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new)).get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void childrenOfAKilledJvmEnd() throws Exception {
        Process parent = ChildProcess.outliving(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), Parent.class.getName())).redirectOutput(ProcessBuilder.Redirect.PIPE).start();
        List<ProcessHandle> children = started(parent.inputReader());
        assertTrue(children.stream().allMatch(ProcessHandle::isAlive), "they run while their JVM runs");
        parent.destroyForcibly().waitFor();
        awaitEnd(children);
    }

    /** Not a test of its own: its set-up fails after it has started a process. */
    static final class FailingSetUp {
        private static List<ProcessHandle> children = List.of();

        @BeforeAll
        static void startAndFail() throws IOException {
            children = started(ChildProcess.builder(STUBBORN).start().inputReader());
            throw new IOException("on purpose");
        }

        @Test
        void neverRuns() {
            assertTrue(children.isEmpty(), "runs after a failed set-up");
        }
    }

    @Test
    void childrenOfAFailedSetUpAreKilled() throws Exception {
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(FailingSetUp.class)).build());
        assertFalse(FailingSetUp.children.isEmpty(), "the class has started some");
        awaitEnd(FailingSetUp.children);
    }

    @Test
    void signalsAndExitCodesAreReported() throws Exception {
        Process child = ChildProcess.builder("sh", "-c", "trap 'exit 7' TERM; echo ready; while :; do sleep 0.1; done").start();
        assertEquals("ready", child.inputReader().readLine());
        child.destroy();
        assertEquals(7, child.waitFor());
    }
}
