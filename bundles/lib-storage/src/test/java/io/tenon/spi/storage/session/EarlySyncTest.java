package io.tenon.spi.storage.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EarlySyncTest {
    private static final long MIB = 1 << 20;

    private final AtomicInteger syncs = new AtomicInteger();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    private void syncSlowly() throws IOException {
        syncs.incrementAndGet();
        try {
            assertTrue(mayEnd.await(30, TimeUnit.SECONDS));
        } catch (InterruptedException stop) {
            throw new IOException(stop);
        }
    }

    private static void write(EarlySync early, long bytes) throws IOException {
        early.wrote(bytes);
        if (early.isDue()) {
            early.begin();
        }
    }

    @Test
    void writesDoNotWaitForTheEarlySync() throws IOException {
        EarlySync early = new EarlySync(this::syncSlowly);
        for (int written = 0; written < 100; written++) {
            write(early, MIB);
        }
        mayEnd.countDown();
        early.await();
        assertEquals(1, syncs.get());
        write(early, MIB);
        early.await();
        assertEquals(2, syncs.get());
    }

    @Test
    void smallWritesNeedNoEarlySync() {
        EarlySync early = new EarlySync(this::syncSlowly);
        early.wrote(MIB);
        assertFalse(early.isDue());
    }

    @Test
    void failedEarlySyncIsReported() throws IOException {
        EarlySync early = new EarlySync(() -> {
            throw new IOException("Input/output error");
        });
        write(early, 64 * MIB);
        assertTrue(assertThrows(IOException.class, early::await).getMessage().contains("Input/output error"));
    }
}
