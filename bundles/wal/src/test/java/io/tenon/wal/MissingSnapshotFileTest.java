package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.wal.disk.LocalDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs whose snapshots have only their records, as etcd 3.8 writes them. */
class MissingSnapshotFileTest {
    @TempDir
    Path directory;

    private WalHarness wal;

    @BeforeEach
    void makeHarness() {
        wal = new WalHarness(new LocalDisk(), directory, 1024);
    }

    /** Entries 1 to 100 in several segments, with snapshots at 30 and 80. */
    private void writeHundred() throws IOException {
        try (LogSession log = wal.create()) {
            for (long index = 1; index < 100; index += 10) {
                wal.write(log, WalHarness.entries(2, index, index + 10));
                wal.write(log, new HardState(2, 1, index + 9));
                if (index == 21 || index == 71) {
                    wal.save(log, WalHarness.snapshot(index + 9, 2));
                }
            }
        }
    }

    private void removeFile(long index) throws IOException {
        Files.delete(wal.location.snapshotDirectory().resolve(new SnapshotFiles.SnapshotName(2, index).toString()));
    }

    private void writePurgedLogWithoutFiles() throws IOException {
        writeHundred();
        removeFile(30);
        removeFile(80);
        Files.delete(wal.segments().getFirst());
    }

    private LogSession openBeside(String storageVersion) throws LogException {
        Optional<byte[]> row = Optional.ofNullable(storageVersion).map(text -> text.getBytes(StandardCharsets.UTF_8));
        try (InspectedLog log = wal.store.inspect(wal.location, wal.loops)) {
            log.requireSnapshotFile(answering(EngineSession.class, answering(EngineView.class, row)));
            return log.open();
        }
    }

    private static <T> T answering(Class<T> contract, Object answer) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, (_, _, _) -> answer));
    }

    private static Snapshot recordAt(long index) {
        return new Snapshot(index, 2, WalHarness.snapshot(index, 2).confState(), ByteString.EMPTY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.7.0", "3.8.0"})
    void purgedLogBeginsAtItsNewestRecord(String storageVersion) throws IOException {
        writePurgedLogWithoutFiles();
        try (LogSession log = openBeside(storageVersion)) {
            assertEquals(recordAt(80), log.recovery().snapshot());
            assertEquals(List.of(WalHarness.entries(2, 81, 101)), log.read(81, 101, WalHarness.ALL_BYTES));
        }
        try (LogSession withoutStore = wal.open()) {
            assertEquals(recordAt(80), withoutStore.recovery().snapshot());
        }
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "3.6.0")
    void olderStoreNeedsTheFile(String storageVersion) throws IOException {
        writePurgedLogWithoutFiles();
        assertTrue(assertThrows(LogException.class, () -> openBeside(storageVersion)).getMessage().contains("no valid snapshot file"));
        assertEquals(List.of(), wal.disk.names(wal.location.snapshotDirectory()));
    }

    @Test
    void logWithoutCheckOfItsStoreIsRefused() throws IOException {
        writePurgedLogWithoutFiles();
        assertTrue(assertThrows(LogException.class, wal::open).getMessage().contains("no valid snapshot file"));
        openBeside("3.8.0").close();
    }

    /** That file has the v2 store, and the entries after it have the changes. */
    @Test
    void olderFileIsPreferredToNewerRecord() throws IOException {
        writeHundred();
        removeFile(80);
        try (LogSession log = openBeside(null)) {
            assertEquals(WalHarness.snapshot(30, 2), log.recovery().snapshot());
        }
    }

    @Test
    void recordOfLeadersSnapshotIsPreferredToOlderFile() throws IOException {
        writeHundred();
        try (LogSession log = wal.open()) {
            wal.save(log, WalHarness.snapshot(500, 2));
            wal.write(log, new HardState(2, 1, 500));
            wal.write(log, WalHarness.entries(2, 501, 503));
        }
        removeFile(500);
        assertThrows(LogException.class, () -> openBeside(null));
        try (LogSession log = openBeside("3.8.0")) {
            assertEquals(recordAt(500), log.recovery().snapshot());
            assertEquals(List.of(WalHarness.entries(2, 501, 503)), WalHarness.readAll(log));
        }
    }

    @Test
    void segmentMissingAfterTheRecordIsRefused() throws IOException {
        writePurgedLogWithoutFiles();
        while (wal.segments().size() > 1) {
            Files.delete(wal.segments().getFirst());
        }
        assertThrows(LogException.class, () -> openBeside("3.8.0"));
    }
}
