package io.tenon.cli.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps room for a large young generation while the node is busy, and gives it back when the node is idle. G1 takes the young generation from the free part of
 * the heap, which it sizes by two ratios after each marking. Fixed ratios would be too low for a small store or too high for a large one (ADR 30).
 *
 * <p>The ratios belong to the whole JVM, so only the process of a server changes them. Embedded members leave the JVM that they share with their host
 * alone. Owned by the thread {@code tenon-heap}.
 */
public final class HeapHeadroom {

    private static final Logger LOG = LoggerFactory.getLogger(HeapHeadroom.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** Allocated in an interval by about 100 requests a second. An idle leader allocates a twentieth of it. */
    private static final long BUSY_BYTES = 20 << 20;
    /** Less than {@code G1PeriodicGCInterval}, so that the first periodic marking shrinks the heap. */
    private static final int IDLE_INTERVALS = 20;
    /** G1 counts new objects as used, so a higher ratio would make the size erratic. */
    private static final int MAX_FREE_PERCENT = 88;
    /** Up to this size of the old generation, a marking is cheap, and a few regions of garbage are a large part of the node's memory. */
    private static final long SMALL_OLD_BYTES = 64 << 20;
    private static final Ratios TIGHT = new Ratios(10, 20);
    /** An idle member fills its young generation in less than the usual interval, and would then never get a periodic marking. */
    private static final long TIGHT_INTERVAL_MILLIS = 60_000;
    /** That of {@code conf/jvm.options}. */
    private static final long USUAL_INTERVAL_MILLIS = 120_000;
    private static final String PERIODIC_INTERVAL = "G1PeriodicGCInterval";
    private static final String MIN_RATIO = "MinHeapFreeRatio";
    private static final String MAX_RATIO = "MaxHeapFreeRatio";

    private final long youngBytes;
    private final LongSupplier oldBytes;
    private long allocatedBytes;
    private int quietIntervals;
    private final Ratios configured = Ratios.current();
    private final long configuredIntervalMillis = intervalMillis();

    /** The limits of the free part of the heap, in percent. */
    record Ratios(int min, int max) {

        static Ratios current() {
            return new Ratios(Integer.parseInt(jvm().getVMOption(MIN_RATIO).getValue()), Integer.parseInt(jvm().getVMOption(MAX_RATIO).getValue()));
        }

        /** The JVM refuses a minimum above the maximum, also in between. */
        void apply() {
            jvm().setVMOption(MAX_RATIO, "100");
            jvm().setVMOption(MIN_RATIO, Integer.toString(min));
            jvm().setVMOption(MAX_RATIO, Integer.toString(max));
        }

        private static HotSpotDiagnosticMXBean jvm() {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        }
    }

    /** @param allocatedBytes so far */
    HeapHeadroom(long youngBytes, LongSupplier oldBytes, long allocatedBytes) {
        this.youngBytes = youngBytes;
        this.oldBytes = oldBytes;
        this.allocatedBytes = allocatedBytes;
    }

    /** Starts a thread for the life of the process, if {@code bin/tenon} has chosen a size. */
    public static void start() {
        long youngBytes = Long.getLong("tenon.young.mib", 0) << 20;
        if (youngBytes > 0) {
            Thread.ofPlatform().daemon().name("tenon-heap").start(() -> run(youngBytes));
        }
    }

    private static void run(long youngBytes) {
        try {
            // The start is no sign of load.
            Thread.sleep(INTERVAL);
            MemoryPoolMXBean old = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals("G1 Old Gen")).findAny().orElseThrow();
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            var headroom = new HeapHeadroom(youngBytes, () -> old.getUsage().getUsed(), threads.getTotalThreadAllocatedBytes());
            while (true) {
                Thread.sleep(INTERVAL);
                headroom.adjust(threads.getTotalThreadAllocatedBytes());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException otherCollector) {
            LOG.info("the size of the heap does not follow the load reason=\"{}\"", otherCollector.toString());
        }
    }

    /** Called after each interval. */
    void adjust(long allocatedBytesNow) {
        boolean busy = allocatedBytesNow - allocatedBytes >= BUSY_BYTES;
        allocatedBytes = allocatedBytesNow;
        if (busy) {
            long used = oldBytes.getAsLong();
            new Ratios(Math.max(configured.min, freePercent(youngBytes, used)), Math.max(configured.max, freePercent(youngBytes * 3 / 2, used))).apply();
        }
        quietIntervals = busy ? 0 : Math.min(quietIntervals + 1, IDLE_INTERVALS);
        // The young generation takes all free regions, because its limit is in bytes and not a share of the heap.
        boolean tight = quietIntervals == IDLE_INTERVALS && oldBytes.getAsLong() < SMALL_OLD_BYTES;
        if (quietIntervals == IDLE_INTERVALS) {
            (tight ? TIGHT : configured).apply();
        }
        long from = tight ? USUAL_INTERVAL_MILLIS : TIGHT_INTERVAL_MILLIS;
        // An operator's own interval stays.
        if (configuredIntervalMillis == USUAL_INTERVAL_MILLIS && intervalMillis() == from) {
            Ratios.jvm().setVMOption(PERIODIC_INTERVAL, Long.toString(tight ? TIGHT_INTERVAL_MILLIS : USUAL_INTERVAL_MILLIS));
        }
    }

    private static long intervalMillis() {
        return Long.parseLong(Ratios.jvm().getVMOption(PERIODIC_INTERVAL).getValue());
    }

    private static int freePercent(long freeBytes, long usedBytes) {
        return (int) Math.min(MAX_FREE_PERCENT, 100 * freeBytes / (freeBytes + usedBytes));
    }
}
