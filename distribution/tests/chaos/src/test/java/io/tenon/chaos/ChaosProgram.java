package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.ChildProcess;
import io.tenon.testkit.TestEffort;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs {@code distribution/tests/chaos/chaos} as a process, with the classes of this JVM. */
final class ChaosProgram {
    static final long SEED = Long.getLong("tenon.chaos.seed", 7);
    static final int SECONDS = Integer.getInteger("tenon.chaos.seconds", TestEffort.of(25, 120));
    /** For starting, coming to rest and judging. */
    private static final int REST_SECONDS = 600;

    private ChaosProgram() {
    }

    /** Runs the program to its end, or for as long as it may take. */
    static int run(List<String> arguments, Path folder, List<String> lines) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx1g",
                "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-Dslf4j.internal.verbosity=ERROR",
                "-XX:TieredStopAtLevel=" + (TestEffort.LONG ? 4 : 1), "-Djava.io.tmpdir=" + folder,
                "-Djava.library.path=" + ServerKind.image().resolve("lib/native").resolve(System.getProperty("os.arch"))));
        System.getProperties().forEach((name, value) -> {
            if (name.toString().startsWith("tenon.")) {
                command.add("-D" + name + "=" + value);
            }
        });
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), ChaosCommand.class.getName()));
        command.addAll(arguments);
        Process process = ChildProcess.builder(command).redirectErrorStream(true).start();
        Thread reader = Thread.ofVirtual().start(() -> read(process, lines));
        try {
            assertTrue(process.waitFor(SECONDS + REST_SECONDS, TimeUnit.SECONDS), "it does not end");
            reader.join();
            return process.exitValue();
        } finally {
            process.destroy();
        }
    }

    private static void read(Process process, List<String> lines) {
        try (BufferedReader reader = process.inputReader()) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                System.err.println(line);
                lines.add(line);
            }
        } catch (IOException ended) {
            lines.add(ended.toString());
        }
    }
}
