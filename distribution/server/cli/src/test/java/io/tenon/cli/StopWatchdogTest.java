package io.tenon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import io.tenon.cli.compat.CompatChoice;
import io.tenon.cli.process.ProcessRestart;
import io.tenon.servers.FreePorts;
import io.tenon.testkit.process.SupervisedProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StopWatchdogTest {

    /** Holds a port, and never ends its stop for another version. After the restart it opens the port again, and reads a descriptor that it has inherited. */
    public static final class HangingStop {
        private HangingStop() {
        }

        public static void main(String[] arguments) throws IOException {
            ProcessRestart.noteInheritedFiles();
            try (var port = new ServerSocket(Integer.parseInt(arguments[0]), 1, InetAddress.getLoopbackAddress())) {
                String version = System.getenv(CompatChoice.CLUSTER_VERSION);
                if (version != null) {
                    System.out.println(version + " " + port.getLocalPort() + " " + Files.readSymbolicLink(Path.of("/proc/self/fd/9")));
                    return;
                }
                System.setProperty("tenon.cluster.version", "3.7.0");
                // The time limit of the watchdog has expired once the clock is a minute ahead.
                AtomicLong nanos = new AtomicLong();
                new StopWatchdog(new StopTimer(nanos::get), Flags.parse(Map.of())).start();
                nanos.set(System.nanoTime() + Duration.ofMinutes(1).toNanos());
                new Semaphore(0).acquireUninterruptibly();
            }
        }
    }

    @Test
    void hangingStopForAnotherVersionEndsInRestart(@TempDir Path folder) throws IOException {
        String port = String.valueOf(FreePorts.next());
        List<String> command = List.of("/bin/sh", "-c", "exec \"$@\" 9</dev/null", "sh", Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                HangingStop.class.getName(), port);
        try (var process = new SupervisedProcess(command, Map.of(), folder.resolve("output"))) {
            SupervisedProcess.End end = process.awaitEnd(Duration.ofSeconds(60));
            String output = Files.readString(folder.resolve("output"));
            assertEquals(new SupervisedProcess.End(0, 0), end, output);
            assertTrue(output.endsWith("3.7.0 " + port + " /dev/null\n"), output);
        }
    }
}
