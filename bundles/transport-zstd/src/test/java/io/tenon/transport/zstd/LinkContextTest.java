package io.tenon.transport.zstd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The threads of a link. */
class LinkContextTest {

    @Test
    void endedThreadDoesNotKeepItsWork() throws InterruptedException {
        AtomicBoolean ran = new AtomicBoolean();
        List<Runnable> work = new ArrayList<>(List.of(() -> ran.set(true)));
        WeakReference<Runnable> kept = new WeakReference<>(work.getFirst());
        Thread thread = new LinkContext(1, null, Duration.ZERO, new LinkTraffic()).thread("test", work.removeFirst());

        thread.start();
        thread.join();
        System.gc();

        assertTrue(ran.get());
        assertNull(kept.get());
        assertEquals(Thread.State.TERMINATED, thread.getState(), "the thread itself is still reachable");
    }
}
