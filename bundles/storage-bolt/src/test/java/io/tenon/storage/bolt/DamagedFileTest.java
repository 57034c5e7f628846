package io.tenon.storage.bolt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.storage.DamageReport;
import io.tenon.testkit.storage.DamagedFilesContract;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class DamagedFileTest extends DamagedFilesContract {
    private static final int PAGE = 4096;

    @Override
    protected StorageEngine engine() {
        return new BoltEngine();
    }

    @Override
    protected boolean isRequired(String file, Map<String, byte[]> store) {
        return file.equals("db");
    }

    /** The most important data: the metas, and all files beside the database. */
    @Test
    void flippedBitInMetasAndCompanionsIsReported() throws Exception {
        SplittableRandom random = new SplittableRandom(8);
        for (Map<String, byte[]> files : List.of(closed, killed)) {
            for (int i = 0; i < TestEffort.of(200, 3000); i++) {
                List<String> names = files.keySet().stream().filter(file -> files.get(file).length > 0).toList();
                String name = names.get(random.nextInt(names.size()));
                int length = name.equals("db") ? 80 : files.get(name).length;
                int start = name.equals("db") ? random.nextInt(2) * PAGE : 0;
                tryDamage(files, name, flipped(files.get(name), start * 8L + random.nextInt(length * 8)), "flip " + i);
            }
        }
    }

    /** Pages of the previous state were overwritten, and this must be found at the start, not while it serves. */
    @Test
    void lostNewestMetaMakesTheStartCheckAllPages() throws Exception {
        Path folder = temp.resolve("other");
        Map<String, byte[]> files;
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            script.commit(session, 1, 20);
            session.flush();
            script.commit(session, 21, 21);
            session.flush();
            script.commit(session, 22, 60);
            files = files(folder);
        }
        assertEquals(new DamageReport(false, 0, List.of(), 21), open(files));
        int refused = 0;
        for (int meta = 0; meta < 2; meta++) {
            DamageReport outcome = open(with(files, "db", flipped(files.get("db"), (meta * PAGE + 40) * 8L)));
            assertEquals(0, outcome.refused() ? 0 : outcome.reported(), "the served state is complete");
            refused += outcome.refused() ? 1 : 0;
        }
        assertEquals(1, refused, "without the older meta nothing is missing");
    }

    @Test
    void misplacedOrOutdatedPageIsReported() throws Exception {
        SplittableRandom random = new SplittableRandom(5);
        byte[] now = closed.get("db");
        byte[] then = killed.get("db");
        for (int i = 0; i < TestEffort.of(60, 400); i++) {
            byte[] damaged = now.clone();
            int from = random.nextInt(then.length / PAGE);
            int to = random.nextBoolean() ? from : random.nextInt(now.length / PAGE);
            System.arraycopy(then, from * PAGE, damaged, to * PAGE, PAGE);
            tryDamage(closed, "db", damaged, "page " + from + " at " + to);
        }
    }

    @Test
    void fileWithoutCompanionsIsCheckedCompletely() throws Exception {
        Map<String, byte[]> alone = new TreeMap<>(Map.of("db", closed.get("db")));
        assertEquals(new DamageReport(false, 0, List.of(), COMMITS + COMMITS_AFTER_FLUSH), open(alone));
        assertTrue(Files.exists(temp.resolve("damaged").resolve("closed")));
    }
}
