package io.tenon.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.testkit.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignalsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SIGHUP = 1;
    private static final int SIGINT = 2;
    private static final int SIGTERM = 15;

    private static final String LETS_GO = "lets-go";

    @TempDir
    Path folder;

    /** A process that reports its start and the run of its shutdown hook. */
    public static final class Victim {
        private Victim() {
        }

        public static void main(String[] arguments) {
            Signals.install();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("in order")));
            if (arguments.length > 0 && arguments[0].equals(LETS_GO)) {
                System.out.println("lets go " + Signals.letGo());
            }
            System.out.println("up");
            if (arguments.length > 0 && !arguments[0].equals(LETS_GO)) {
                Signals.exit(Integer.parseInt(arguments[0]));
            }
            LockSupport.park();
        }
    }

    @Test
    void processStopsOrderlyAndDiesOfTheSignal() throws IOException {
        for (int signal : new int[] {SIGTERM, SIGINT}) {
            assertEquals(new SupervisedProcess.End(0, signal), endOf(signal, List.of()));
        }
    }

    /** Unless it was started to outlive its terminal, by nohup. */
    @Test
    void processDiesOfHangup() throws IOException {
        assertEquals(new SupervisedProcess.End(0, SIGHUP), endOf(SIGHUP, List.of("env", "--default-signal=HUP")));
    }

    @Test
    void interruptWorksInBackgroundProcesses() throws IOException {
        assertEquals(new SupervisedProcess.End(0, SIGINT), endOf(SIGINT, List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "sh")));
    }

    @Test
    void exitKeepsItsCode() throws IOException {
        try (var process = new SupervisedProcess(command(List.of(), "3"), Map.of(), output())) {
            assertEquals(new SupervisedProcess.End(3, 0), process.awaitEnd(PATIENCE));
        }
    }

    /** Its handlers would be lost before they run. */
    @Test
    void signalKillsAtOnceBeforeExec() throws IOException {
        try (var process = new SupervisedProcess(command(List.of(), LETS_GO), Map.of(), output())) {
            awaitOutput("up\n");
            process.signal(SIGTERM);
            assertEquals(new SupervisedProcess.End(0, SIGTERM), process.awaitEnd(PATIENCE));
            assertEquals("lets go true\nup\n", Files.readString(output()));
        }
    }

    private SupervisedProcess.End endOf(int signal, List<String> before) throws IOException {
        Files.deleteIfExists(output());
        try (var process = new SupervisedProcess(command(before), Map.of(), output())) {
            awaitOutput("up\n");
            process.signal(signal);
            SupervisedProcess.End end = process.awaitEnd(PATIENCE);
            assertEquals("up\nin order\n", Files.readString(output()));
            return end;
        }
    }

    private Path output() {
        return folder.resolve("output");
    }

    private static List<String> command(List<String> before, String... arguments) {
        var command = new ArrayList<>(before);
        command.addAll(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(), "--enable-native-access=ALL-UNNAMED",
                "-cp", System.getProperty("java.class.path"), Victim.class.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    private void awaitOutput(String text) throws IOException {
        long untilNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!Files.exists(output()) || !Files.readString(output()).contains(text)) {
            assertTrue(System.nanoTime() - untilNanos < 0, "no output of " + text);
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }
}
