package io.tenon.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Counts the heap that work allocates on the calling thread. */
public final class Allocations {

    private Allocations() {
    }

    /** Runs the work twice, because the first run loads classes, and fails unless the second one allocates less than the limit. */
    public static void assertBelow(long limitBytes, Runnable work) {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        work.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < limitBytes, bytes + " bytes were allocated, the limit is " + limitBytes);
    }
}
