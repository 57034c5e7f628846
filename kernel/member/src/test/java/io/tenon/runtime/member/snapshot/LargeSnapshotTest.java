package io.tenon.runtime.member.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.encryption.Keyring;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots that take minutes and much of the disk. */
class LargeSnapshotTest {
    @TempDir
    private Path folder;

    private static InputStream database() {
        return new ByteArrayInputStream(new byte[(int) (2 * ReceptionMeter.BYTES_BETWEEN_CHECKS)]);
    }

    @Test
    void logIsKeptLongerAfterALongTransfer() {
        var transfer = new SnapshotSender.Transfer(7, 0);
        assertFalse(transfer.isOver(TimeUnit.HOURS.toNanos(1)));
        transfer.delivered(TimeUnit.MINUTES.toNanos(15));
        assertFalse(transfer.isOver(TimeUnit.MINUTES.toNanos(45)));
        assertTrue(transfer.isOver(TimeUnit.MINUTES.toNanos(46)));
    }

    @Test
    void receptionReportsProgress() throws IOException {
        AtomicInteger reports = new AtomicInteger();
        EtcdDatabaseFiles.in(folder).save(1, database(), new ReceptionMeter(() -> ReceptionMeter.MIN_FREE_BYTES, reports::incrementAndGet), new Keyring().use());
        assertEquals(2, reports.get());
    }

    @Test
    void receptionEndsBeforeTheDiskIsFull() throws IOException {
        ReceptionMeter meter = new ReceptionMeter(() -> ReceptionMeter.MIN_FREE_BYTES - 1, () -> { });
        IOException refused = assertThrows(IOException.class, () -> EtcdDatabaseFiles.in(folder).save(1, database(), meter, new Keyring().use()));
        assertTrue(refused.getMessage().matches(".*127 MiB left.*reserve of 128 MiB"), refused::getMessage);
        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(0, left.count());
        }
    }
}
