package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A log begins with its first entries, or there is none. */
class CreationTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final LogBeginning BEGINNING = new LogBeginning(WalHarness.IDENTITY, List.of(WalHarness.entries(1, 1, 4)), new HardState(1, 0, 3));
    private static final Snapshot OF_RESTORE = new Snapshot(3, 1, ConfState.ofVoters(List.of(1L, 2L, 3L)), ByteString.EMPTY);
    private static final Snapshot OF_FLAGS = new Snapshot(3, 1, ConfState.ofVoters(List.of(4L, 5L, 6L)), ByteString.EMPTY);

    private static WalHarness rig(CrashDisk disk) {
        return new WalHarness(disk, DIRECTORY, 1 << 14);
    }

    private static LogSession create(WalHarness walHarness) throws LogException {
        return walHarness.store.create(walHarness.location, BEGINNING, walHarness.loops);
    }

    private static void requireBeginning(LogSession log) throws LogException {
        assertEquals(WalHarness.IDENTITY, log.identity());
        assertEquals(BEGINNING.entries(), WalHarness.readAll(log));
        assertEquals(BEGINNING.hardState(), log.recovery().hardState());
    }

    @Test
    void newLogContainsItsFirstEntries() throws LogException {
        WalHarness walHarness = rig(new CrashDisk());
        try (LogSession log = create(walHarness)) {
            requireBeginning(log);
            walHarness.write(log, WalHarness.entries(1, 4, 6));
        }
        try (LogSession again = walHarness.open()) {
            assertEquals(5, again.lastIndex());
            assertEquals(BEGINNING.hardState(), again.recovery().hardState());
        }
    }

    @Test
    void crashDuringCreationLeavesWholeLogOrNone() throws LogException {
        CrashDisk whole = new CrashDisk();
        create(rig(whole)).close();
        assertTrue(whole.operations() > 5, "operations " + whole.operations());
        int there = 0;
        for (long operation = 1; operation <= whole.operations(); operation++) {
            CrashDisk disk = new CrashDisk();
            disk.plan(CrashDisk.Fault.CRASH, operation);
            WalHarness crashing = rig(disk);
            try {
                create(crashing).close();
            } catch (LogException expected) {
                assertTrue(disk.isCrashed(), expected.toString());
            }
            for (int survivor = 0; survivor < 20; survivor++) {
                there += isThere(rig(disk.afterCrash(new Random(operation * 31 + survivor)))) ? 1 : 0;
            }
        }
        assertTrue(there > 0, "no crash came after the log was there");
    }

    private static boolean isThere(WalHarness walHarness) throws LogException {
        if (walHarness.store.identify(walHarness.location).isEmpty()) {
            create(walHarness).close();
            return false;
        }
        try (LogSession log = walHarness.open()) {
            requireBeginning(log);
        }
        return true;
    }

    /** The restore was for other ids than the flags give, so both logs have a snapshot file of the same name. */
    @Test
    void crashNeverLeavesALogWithTheOtherSnapshot() throws IOException {
        CrashDisk whole = restored();
        long first = whole.operations() + 1;
        createRestored(elsewhere(whole), OF_FLAGS).close();
        for (long operation = first; operation <= whole.operations(); operation++) {
            CrashDisk disk = restored();
            disk.plan(CrashDisk.Fault.CRASH, operation);
            try {
                createRestored(elsewhere(disk), OF_FLAGS).close();
            } catch (LogException expected) {
                assertTrue(disk.isCrashed(), expected.toString());
            }
            for (int survivor = 0; survivor < 10; survivor++) {
                requireOneRestoredLog(disk.afterCrash(new Random(operation * 31 + survivor)));
            }
        }
    }

    private static CrashDisk restored() throws IOException {
        CrashDisk disk = new CrashDisk();
        WalHarness usual = rig(disk);
        disk.createDirectories(usual.location.snapshotDirectory());
        createRestored(usual, OF_RESTORE).close();
        return disk;
    }

    private static WalHarness elsewhere(CrashDisk disk) {
        return new WalHarness(disk, new LogLocation(Path.of("/log"), DIRECTORY.resolve("member/snap"), 1 << 14, true, new LogLocation.Retention(2, 1)));
    }

    private static LogSession createRestored(WalHarness walHarness, Snapshot snapshot) throws LogException {
        return walHarness.store.createRestored(walHarness.location, BEGINNING, snapshot, walHarness.loops);
    }

    private static void requireOneRestoredLog(CrashDisk disk) throws LogException {
        WalHarness usual = rig(disk);
        WalHarness next = elsewhere(disk);
        boolean isMade = next.store.identify(next.location).isPresent();
        if (usual.store.identify(usual.location).isPresent()) {
            assertFalse(isMade, "there are two logs");
            try (LogSession log = usual.open()) {
                assertEquals(OF_RESTORE, log.recovery().snapshot());
            }
        }
        try (LogSession log = isMade ? next.open() : createRestored(next, OF_FLAGS)) {
            assertEquals(OF_FLAGS, log.recovery().snapshot());
        }
    }

    @Test
    void existingLogIsNotOverwritten() throws LogException {
        WalHarness walHarness = rig(new CrashDisk());
        create(walHarness).close();
        assertThrows(LogException.class, () -> create(walHarness));
    }
}
