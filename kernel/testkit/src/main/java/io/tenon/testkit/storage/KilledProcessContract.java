package io.tenon.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.ChildProcess;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.TestEffort;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Another process has the store open, and is killed in the middle of its work. */
@Timeout(3600)
public abstract class KilledProcessContract {
    /** After this many kills, the next process starts with an empty folder, since the expected state is computed again after each kill. */
    private static final int KILLS_PER_STORE = 25;
    private static final int MOST_STEPS = 120;

    @TempDir
    Path temp;

    /** The engine; its class needs a public constructor without parameters, since the other process creates one, too. */
    protected abstract StorageEngine engine();

    private Process start(Path folder) throws IOException {
        return ChildProcess.builder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx128m",
                "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                CommittingProcess.class.getName(), engine().getClass().getName(), folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    @Test
    void killedProcessKeepsAllFlushedCommits() throws Exception {
        long flushed = 0;
        for (int kill = 0; kill < TestEffort.of(4, 500); kill++) {
            Path folder = temp.resolve("store-" + kill / KILLS_PER_STORE);
            flushed = Math.max(kill % KILLS_PER_STORE == 0 ? 0 : flushed, flushedBeforeKill(folder, new SplittableRandom(kill)));
            try (EngineSession session = engine().open(folder, CommittingProcess.OPTIONS); EngineView view = session.view()) {
                long applied = session.applied().index();
                assertTrue(applied >= flushed, "seed " + kill + ": " + applied + " is before the flush at " + flushed);
                assertEquals(List.of(), CommittingProcess.SCRIPT.model((int) applied).differences(view), "seed " + kill);
            }
        }
    }

    /** Kills a process after some steps. Returns the position of the last flush that it reported. */
    private long flushedBeforeKill(Path folder, SplittableRandom random) throws IOException, InterruptedException {
        Process process = start(folder);
        long flushed = 0;
        try (BufferedReader output = process.inputReader()) {
            int steps = 1 + random.nextInt(MOST_STEPS);
            for (int step = 0; step < steps; step++) {
                flushed = Math.max(flushed, durablePosition(output.readLine()));
            }
            process.toHandle().destroyForcibly();
            process.waitFor();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                flushed = Math.max(flushed, durablePosition(line));
            }
        }
        assertEquals(128 + 9, process.exitValue(), "the process ended by itself");
        return flushed;
    }

    /** The kill may cut a line off. */
    private static long durablePosition(String line) {
        return line != null && line.matches("(open|flushed) [0-9]+") ? Long.parseLong(line.split(" ")[1]) : 0;
    }

    @Test
    void folderInUseByAnotherProcessIsRefused() throws Exception {
        Path folder = temp.resolve("store");
        Process process = start(folder);
        try (BufferedReader output = process.inputReader()) {
            assertEquals("open 0", output.readLine());
            EngineException refused = assertThrows(EngineException.class, () -> engine().open(folder, CommittingProcess.OPTIONS));
            assertTrue(refused.getMessage().contains("in use: stop the other process"), refused.getMessage());
        } finally {
            process.toHandle().destroyForcibly();
            process.waitFor();
        }
        engine().open(folder, CommittingProcess.OPTIONS).close();
    }

    /** A process that commits until it is killed. It prints a line before each step, and the durable position after each flush. */
    public static final class CommittingProcess {
        private static final CommitScript SCRIPT = new CommitScript(9, 80);
        private static final EngineOptions OPTIONS = new EngineOptions(1 << 20, true);

        private CommittingProcess() {
        }

        /** @param arguments class of the engine, and its folder */
        public static void main(String[] arguments) throws Exception {
            StorageEngine engine = Class.forName(arguments[0]).asSubclass(StorageEngine.class).getDeclaredConstructor().newInstance();
            Path folder = Path.of(arguments[1]);
            EngineSession session = engine.open(folder, OPTIONS);
            System.out.println("open " + session.applied().index());
            for (int i = (int) session.applied().index() + 1;; i++) {
                System.out.println("commit " + i);
                session.commit(SCRIPT.batch(i), SCRIPT.mark(i));
                if (i % 4 == 0) {
                    System.out.println("flush " + i);
                    System.out.println("flushed " + session.flush().index());
                }
                if (i % 3 == 0) {
                    session.reclaim(5_000_000);
                }
                if (i % 40 == 0) {
                    System.out.println("defragment " + i);
                    session.defragment();
                }
                if (i % 150 == 0) {
                    System.out.println("close " + i);
                    session.close();
                    session = engine.open(folder, OPTIONS);
                }
            }
        }
    }
}
