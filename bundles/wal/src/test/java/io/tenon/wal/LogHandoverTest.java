package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.state.Handover;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogHandoverTest {
    private static final long SMALL = 4096;
    private static final Path DIRECTORY = Path.of("/data");

    private final CrashDisk disk = new CrashDisk();
    private final WalHarness walHarness = new WalHarness(disk, DIRECTORY, SMALL);

    private Optional<LogSession> takeOver(Handover state) throws LogException {
        return walHarness.store.takeOver(walHarness.location, state, walHarness.loops);
    }

    /** Some segments, a snapshot, entries that were overwritten, and two terms. */
    private LogSession longLog() throws LogException {
        LogSession log = walHarness.create();
        for (long index = 1; index <= 200; index++) {
            walHarness.write(log, WalHarness.entries(1, index, index + 1));
        }
        walHarness.write(log, new HardState(1, 2, 150));
        walHarness.save(log, WalHarness.snapshot(150, 1));
        walHarness.write(log, WalHarness.entries(2, 190, 195));
        return log;
    }

    @Test
    void nextSessionContinuesWithoutChangingDisk() throws LogException {
        LogSession log = longLog();
        List<Entry> entries = WalHarness.readAll(log);
        Handover state = log.handOver().orElseThrow();
        long operations = disk.operations();
        LogSession next = takeOver(state).orElseThrow();
        assertEquals(operations, disk.operations());
        assertEquals(new LogRecovery(WalHarness.snapshot(150, 1), new HardState(1, 2, 150), 1, 194, 2, 0), next.recovery());
        assertEquals(WalHarness.IDENTITY, next.identity());
        assertEquals(entries, WalHarness.readAll(next));
        for (long index = 195; index <= 300; index++) {
            walHarness.write(next, WalHarness.entries(2, index, index + 1));
        }
        List<Entry> all = WalHarness.readAll(next);
        try (LogSession read = walHarness.reopen(next)) {
            assertEquals(all.subList((int) read.firstIndex() - 1, all.size()), WalHarness.readAll(read));
            assertEquals(300, read.lastIndex());
        }
    }

    @Test
    void handedOverStateSurvivesPowerFailure() throws LogException {
        LogSession log = walHarness.createWithTen();
        assertTrue(log.append(new LogAppend(List.of(), Optional.of(new HardState(1, 2, 10)), false, () -> { })));
        assertTrue(log.handOver().isPresent());
        for (int seed = 0; seed < 20; seed++) {
            WalHarness after = new WalHarness(disk.afterCrash(new Random(seed)), walHarness.location);
            assertEquals(new HardState(1, 2, 10), after.open().recovery().hardState());
        }
    }

    @Test
    void changedLogIsNotTakenOver() throws LogException {
        Handover state = walHarness.createWithTen().handOver().orElseThrow();
        try (LogSession other = walHarness.open()) {
            assertEquals(Optional.empty(), takeOver(state), "while another session has the log");
            walHarness.write(other, WalHarness.entries(1, 11, 12));
        }
        assertEquals(Optional.empty(), takeOver(state), "after another session has changed it");
        try (LogSession read = walHarness.open()) {
            assertEquals(11, read.lastIndex());
        }
    }

    @Test
    void longerLogIsNotTakenOver() throws LogException {
        Handover state = walHarness.createWithTen().handOver().orElseThrow();
        try (LogSession other = walHarness.open()) {
            for (long index = 11; index <= 200; index++) {
                walHarness.write(other, WalHarness.entries(1, index, index + 1));
            }
        }
        assertEquals(Optional.empty(), takeOver(state));
    }

    @Test
    void unknownFormatIsNotTakenOver() throws LogException {
        Handover state = walHarness.createWithTen().handOver().orElseThrow();
        assertEquals(Optional.empty(), takeOver(new Handover(state.machine(), state.format() + 1, "unknown")));
        assertTrue(takeOver(state).isPresent());
    }

    @Test
    void failedLogHandsNothingOver() throws LogException {
        LogSession log = walHarness.createWithTen();
        walHarness.queue(log, WalHarness.entries(1, 11, 12));
        disk.plan(CrashDisk.Fault.FAIL, disk.operations() + 1);
        assertThrows(UncheckedIOException.class, walHarness.loops::step);
        assertEquals(Optional.empty(), log.handOver());
    }

    @Test
    void closedLogHandsNothingOver() throws LogException {
        LogSession log = walHarness.createWithTen();
        assertTrue(log.handOver().isPresent());
        assertEquals(Optional.empty(), log.handOver());
        assertFalse(log.append(new LogAppend(List.of(), Optional.empty(), true, () -> { })));
        assertEquals(0, walHarness.loops.attached());
    }

    /** It takes the disk a while to write a segment, in which it delays the log. */
    @Test
    void preparedSegmentIsHandedOver() throws IOException {
        LogSession log = walHarness.create();
        long index = 1;
        while (!hasPrepared()) {
            walHarness.write(log, WalHarness.entries(1, index, ++index));
        }
        LogSession next = takeOver(log.handOver().orElseThrow()).orElseThrow();
        assertTrue(hasPrepared());
        while (walHarness.segments().size() == 1) {
            walHarness.write(next, WalHarness.entries(1, index, ++index));
        }
        assertFalse(hasPrepared());
        try (LogSession read = walHarness.reopen(next)) {
            assertEquals(List.of(WalHarness.entries(1, 1, index)), WalHarness.readAll(read));
        }
    }

    private boolean hasPrepared() throws IOException {
        return disk.names(walHarness.location.walDirectory()).contains("1.tmp");
    }
}
