package io.tenon.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.testkit.storage.CommitScript;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's settings. */
class RocksSettingsTest {
    private static final EngineOptions OPTIONS = new EngineOptions(1 << 20, false);

    @TempDir
    Path folder;
    private final CommitScript script = new CommitScript(3, 80);

    private static NodeConfig config(String flag, String value) {
        return Flags.parse(Map.of(flag, value));
    }

    @Test
    void offlineCommandsHaveTheDefaultsOfTheFlags() {
        assertEquals(RocksSettings.DEFAULT, RocksFlags.settings(Flags.parse(Map.of())));
    }

    @Test
    void valueOutOfRangeIsRefusedWithTheRange() {
        var check = new RocksFlags();
        assertEquals("--tenon-rocksdb-write-buffer-bytes is 100, and must be from 262144 to 1073741824",
                assertThrows(BadFlagException.class, () -> check.check(config(RocksFlags.WRITE_BUFFER, "100"))).getMessage());
        for (NodeConfig refused : List.of(config(RocksFlags.WRITE_BUFFER, "1073741825"), config(RocksFlags.BACKGROUND_JOBS, "0"),
                config(RocksFlags.BACKGROUND_JOBS, "65"), config(RocksFlags.COMPRESSION, "gzip"))) {
            assertThrows(BadFlagException.class, () -> check.check(refused));
        }
    }

    @Test
    void flagsReachTheStoreAndItsRowsStay() throws Exception {
        NodeConfig config = Flags.parse(Map.of(RocksFlags.WRITE_BUFFER, "262144", RocksFlags.COMPRESSION, "zstd", RocksFlags.BACKGROUND_JOBS, "3"));
        assertEquals(new RocksSettings(1 << 18, Compression.ZSTD, 3), RocksFlags.settings(config));
        try (EngineSession session = new RocksEngine(config).open(folder, OPTIONS)) {
            script.commit(session, 1, 60);
        }
        assertTrue(newestOptions().contains("max_background_jobs=3") && newestOptions().contains("compression=kZSTD"), newestOptions());
        for (Compression compression : Compression.values()) {
            RocksEngine other = new RocksEngine(config(RocksFlags.COMPRESSION, compression.name()));
            try (EngineSession session = other.open(folder, OPTIONS); EngineView view = session.view()) {
                assertEquals(List.of(), script.model(60).differences(view));
            }
        }
    }

    /** RocksDB writes its options to a file whenever they change. */
    private String newestOptions() throws Exception {
        try (Stream<Path> files = Files.list(folder)) {
            return Files.readString(files.filter(file -> file.getFileName().toString().startsWith("OPTIONS"))
                    .max(Comparator.comparing(Path::getFileName)).orElseThrow());
        }
    }
}
