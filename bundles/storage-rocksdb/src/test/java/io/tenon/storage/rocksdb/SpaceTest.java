package io.tenon.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.Await;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.StorageSpaceContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Files stay in proportion to the rows; RocksDB's own logs stay few. */
@Tag("full")
class SpaceTest extends StorageSpaceContract {
    @Override
    protected StorageEngine engine() {
        return new SmallMemtableEngine();
    }

    @Override
    protected long fileBytes() throws IOException {
        return bytesOf(".sst") + bytesOf(".log");
    }

    /** Ignores files that RocksDB's own threads remove meanwhile. */
    private long bytesOf(String suffix) throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(name -> name.toString().endsWith(suffix)).toList()) {
                bytes += file.toFile().length();
            }
        }
        return bytes;
    }

    @Override
    protected void awaitBackgroundWork(EngineSession session) {
        Await.until("RocksDB has finished its compactions", () -> !((RocksSession) session).hasBackgroundWork());
    }

    @Override
    protected boolean releasesSpaceBeforeViewsClose() {
        return false;
    }

    @Test
    void reportedSizeMatchesTheFiles() throws Exception {
        try (EngineSession session = new RocksEngine(RocksSettings.DEFAULT).open(folder, OPTIONS)) {
            fill(session);
            long reported;
            long actual;
            do { // repeat until there was no compaction between the two reads
                reported = session.size().allocatedBytes();
                actual = fileBytes();
            } while (reported != session.size().allocatedBytes());
            assertTrue(Math.abs(actual - reported) < actual / 50, reported + " bytes are reported of " + actual);
            assertTrue(session.size().inUseBytes() > LIVE_BYTES && session.size().inUseBytes() < LIVE_BYTES * 11 / 10, session.size().toString());
        }
        assertEquals(0, bytesOf(".log"));
    }

    @Test
    void infoLogsOfRocksDbStayFew() throws Exception {
        for (int i = 0; i < 8; i++) {
            engine().open(folder, OPTIONS).close();
        }
        try (Stream<Path> files = Files.list(folder)) {
            List<String> logs = files.map(file -> file.getFileName().toString()).filter(name -> name.startsWith("LOG")).toList();
            assertTrue(logs.size() <= 2, logs.toString());
        }
    }
}
