package io.tenon.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.storage.DamagedFilesContract;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class DamagedFilesTest extends DamagedFilesContract {
    @Override
    protected StorageEngine engine() {
        return new SmallMemtableEngine();
    }

    @Override
    protected boolean isRequired(String file, Map<String, byte[]> store) {
        return file.startsWith("MANIFEST") || file.equals("CURRENT") || file.equals("durable") || store == closed && file.endsWith(".sst");
    }

    @Override
    protected boolean keepsFlushAfterKill() {
        return true;
    }

    /** RocksDB assumes that this list ends at the first record that it cannot read. */
    @Test
    void flippedBitInTheManifestIsReported() throws Exception {
        String list = later.keySet().stream().filter(name -> name.startsWith("MANIFEST")).findFirst().orElseThrow();
        for (int seed = 0; seed < TestEffort.of(15, 1000); seed++) {
            Map<String, byte[]> files = seed % 2 == 0 ? later : killed;
            long bit = new SplittableRandom(seed).nextLong(files.get(list).length * 8L);
            tryDamage(files, list, flipped(files.get(list), bit), "bit " + bit);
        }
    }

    /** If a log between two others, or a list of files, ends early, commits are missing that no checksum covers. */
    @Test
    void missingCommitsInTheMiddleAreReported() throws Exception {
        Path folder = temp.resolve("hole");
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            script.commit(session, 1, 5);
        }
        Map<String, byte[]> before = files(folder);
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            script.commit(session, 6, 10);
        }
        Map<String, byte[]> hole = new TreeMap<>();
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            script.commit(session, 11, 15);
            session.flush();
            hole.putAll(files(folder));
        }
        String log = hole.keySet().stream().filter(name -> name.endsWith(".log") && hole.get(name).length > 0).findFirst().orElseThrow();
        Map<String, byte[]> files = with(before, log, hole.get(log));
        files.put("durable", hole.get("durable"));
        Path damaged = folderOf(files);
        EngineCorruptException report = assertThrows(EngineCorruptException.class, () -> engine().open(damaged, OPTIONS));
        assertTrue(report.getMessage().contains("are missing, though there are later ones"), report.getMessage());
    }
}
