package io.tenon.offline.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.offline.UtilResult;
import io.tenon.testkit.disk.MemoryTempDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With any damaged file, a command ends soon and reports it in one line. */
@Tag("full")
class DamagedSnapshotTest {
    private static final int CASES = Boolean.getBoolean("tenon.test.long") ? 5_000 : 150;
    /** A restored directory has a log of 64 MB, which takes longer than all the rest. */
    private static final int RESTORED_OF = 10;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir(factory = MemoryTempDir.class)
    private Path folder;
    private final Function<Object[], UtilResult> util = UtilResult.withOneParser();

    private UtilResult call(Object... words) {
        UtilResult result = assertTimeoutPreemptively(LIMIT, () -> util.apply(words));
        if (result.exit() == 0) {
            result.ok();
        } else {
            assertTrue(result.err().startsWith("Error: ") && result.err().lines().count() == 1, result.err());
            assertFalse(result.err().contains("Exception"), result.err());
        }
        return result;
    }

    @Test
    void truncatedFileIsRefused() throws IOException {
        byte[] whole = Files.readAllBytes(TestSnapshots.snapshot(folder));
        Path damaged = folder.resolve("damaged.db");
        Random random = new Random(1);
        for (int i = 0; i < CASES; i++) {
            int length = i == 0 ? 0 : random.nextInt(whole.length - SnapshotTrailer.BYTES);
            Files.write(damaged, Arrays.copyOf(whole, length));
            assertEquals(1, call("snapshot", "status", damaged).exit(), length + " of " + whole.length + " bytes");
            assertEquals(1, call("hashkv", damaged).exit());
            assertEquals(1, call("snapshot", "restore", damaged, "--skip-hash-check", "--data-dir", folder.resolve("data")).exit());
            assertFalse(Files.exists(folder.resolve("data")));
        }
    }

    /** Without any byte of its hash, the file is like a database from a data directory. */
    @Test
    void truncatedHashIsReported() throws IOException {
        byte[] whole = Files.readAllBytes(TestSnapshots.snapshot(folder));
        Path damaged = folder.resolve("damaged.db");
        for (int cut = 1; cut <= SnapshotTrailer.BYTES + 1; cut++) {
            Files.write(damaged, Arrays.copyOf(whole, whole.length - cut));
            int expected = cut == SnapshotTrailer.BYTES ? 0 : 1;
            assertEquals(expected, call("snapshot", "status", damaged).exit(), cut + " bytes are missing");
            assertEquals(expected, call("hashkv", damaged).exit(), cut + " bytes are missing");
            assertEquals(1, call("snapshot", "restore", damaged, "--data-dir", folder.resolve("data")).exit());
        }
    }

    /** With its hash any change is found; without it, only changes that bolt's own checks find. */
    @Test
    void changedBytesAreReportedOrHarmless() throws IOException {
        byte[] whole = Files.readAllBytes(TestSnapshots.snapshot(folder));
        Path damaged = folder.resolve("damaged.db");
        Random random = new Random(2);
        int refused = 0;
        for (int i = 0; i < CASES; i++) {
            byte[] bytes = whole.clone();
            // Every second change hits the header of a page.
            int at = i % 2 == 0 ? random.nextInt(bytes.length) : random.nextInt(bytes.length / 4096) * 4096 + random.nextInt(100);
            bytes[at] ^= (byte) (1 + random.nextInt(255));
            Files.write(damaged, bytes);
            assertEquals(1, call("snapshot", "status", damaged).exit());
            Files.write(damaged, Arrays.copyOf(bytes, bytes.length - SnapshotTrailer.BYTES));
            refused += call("snapshot", "status", damaged).exit();
            call("hashkv", damaged);
            if (i % RESTORED_OF != 0) {
                continue;
            }
            Path data = folder.resolve("data" + i);
            if (call("snapshot", "restore", damaged, "--skip-hash-check", "--data-dir", data).exit() != 0) {
                assertFalse(Files.exists(data));
            }
            DurableFiles.deleteTree(data);
        }
        assertTrue(refused > CASES / 4, refused + " of " + CASES + " were refused without their hash");
    }
}
