package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.tenon.harness.CallBacklog;
import io.tenon.harness.StrictRun;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Updates a bundle repeatedly under load and measures the remains of the old versions. After {@link #EARLY} updates everything that is loaded late exists;
 * later growth is a leak.
 */
final class UpdateRounds {
    /** Updates per bundle: more than the number of old versions that may remain. {@code -Dtenon.swap.rounds=100} is the long form. */
    static final int ROUNDS = Integer.getInteger("tenon.swap.rounds", BundleLeaks.SPARE + 1);
    /** In the long form, the first measurement is after this many updates. */
    private static final int EARLY = 20;

    private final EmbeddedNode node;
    private final LoadFindings load;
    private final BundleLeaks bundleLeaks = new BundleLeaks();

    UpdateRounds(EmbeddedNode node, LoadFindings load) {
        this.node = node;
        this.load = load;
        CallBacklog.warmUp(node.endpoint(), CallBacklog.Writes.PUTS);
    }

    /** Makes one change under load, within the limits of a {@link StrictRun} if this is one. Returns the longest wait of a client in milliseconds. */
    long change(String name, LoadFindings.Change change) throws Exception {
        load.during(() -> CallBacklog.during(name, node.endpoint(), CallBacklog.Writes.PUTS, change::run));
        assertEquals(List.of(), load.wrong(), name);
        assertTrue(node.isActive(), name);
        long stallMillis = load.longestMillis();
        StrictRun.assertPause(name, stallMillis);
        return stallMillis;
    }

    void update(String bundle) throws Exception {
        int early = Math.min(EARLY, ROUNDS - 1);
        List<Long> stalls = new ArrayList<>();
        BundleLeaks.Figures before = new BundleLeaks.Figures(1, Integer.MAX_VALUE, Long.MAX_VALUE);
        long stallBefore = load.longestMillis();
        long answered = load.answered();
        int threadsInUse = BundleLeaks.countThreads();
        long startNanos = System.nanoTime();
        for (int round = 1; round <= ROUNDS; round++) {
            bundleLeaks.remember(node, bundle);
            stalls.add(change(bundle + " in round " + round, () -> node.update(bundle)));
            if (round == early) {
                before = ROUNDS > EARLY ? bundleLeaks.measure(node, bundle) : bundleLeaks.current(node, bundle).withThreadsAtLeast(threadsInUse);
                load.longestMillis(); // garbage collections delay clients
            }
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        BundleLeaks.Figures after = ROUNDS > EARLY ? bundleLeaks.measure(node, bundle) : bundleLeaks.awaitSpare(node, bundle, before);
        load.longestMillis();
        stalls.sort(null);
        System.err.printf("%s: %d updates, 0 failed of %,d requests (%.0f a second), stalls %d ms at the median, %d ms at the longest (%d ms before); "
                + "after %d: %s; after %d: %s%n", bundle, ROUNDS, load.answered() - answered, (load.answered() - answered) / seconds,
                stalls.get(ROUNDS / 2), stalls.getLast(), stallBefore, early, before, ROUNDS, after);
        assertNothingIsLeft(bundle, before, after);
    }

    private static void assertNothingIsLeft(String bundle, BundleLeaks.Figures before, BundleLeaks.Figures after) {
        String figures = bundle + ": " + before + ", then " + after + "; the threads are " + BundleLeaks.threadsByName();
        if (ROUNDS > EARLY) {
            assertTrue(after.atMost(before), figures);
        } else {
            assertTrue(after.hasOnlySpareBeyond(before), figures);
        }
    }

    /** Remains of removed bundle versions in this process: class loaders, threads, metaspace. */
    private static final class BundleLeaks {
        private static final long COLLECT_SECONDS = 20;
        private static final int LOOKS = 20;
        /**
         * Old versions that may remain, however often a bundle is updated. The JDK keeps the last method handle that it converted by a soft reference, Jetty
         * keeps the stack trace of its first use, and a thread may still be executing code of one.
         */
        static final int SPARE = 3;
        /** Pools may have this many threads more or less from one measurement to the next. */
        static final int SPARE_THREADS = 2;
        /** Threads of this process's clients and of the JVM, whose number varies. */
        private static final List<String> OF_CLIENTS = List.of("vert", "process reaper", "HttpClient-", "ForkJoinPool", "grpc-", "jetcd");
        /** The limits of the kernel's pools for slow reads. A pause of the process fills them, so only threads beyond these limits count. */
        private static final Map<String, Integer> MAX_READ_THREADS = Map.of("tenon-disk-N", 16, "tenon-disk-urgent-N", 24);
        private static final long LOOK_MILLIS = 50;

        private final Map<String, List<WeakReference<ClassLoader>>> generations = new LinkedHashMap<>();

        /**
         * @param loaders        in memory for one bundle
         * @param threads        of the process, without those of clients and of slow reads
         * @param metaspaceBytes of the process
         */
        record Figures(long loaders, int threads, long metaspaceBytes) {

            /** True if no figure has grown by more than one percent, apart from the threads of pools. */
            boolean atMost(Figures before) {
                return loaders <= before.loaders && threads <= before.threads + SPARE_THREADS
                        && (compilerProfiles() || metaspaceBytes * 100 <= before.metaspaceBytes * 101);
            }

            /** Right after an update, the pools of the new version have not started all the threads that the load needs. */
            Figures withThreadsAtLeast(int minThreads) {
                return new Figures(loaders, Math.max(threads, minThreads), metaspaceBytes);
            }

            boolean hasOnlySpareBeyond(Figures before) {
                return loaders <= 1 + SPARE && threads <= before.threads + SPARE_THREADS;
            }

            @Override
            public String toString() {
                return String.format("%d class loaders, %d threads, %.1f MiB of metaspace", loaders, threads, metaspaceBytes / 1048576.0);
            }
        }

        /** Called before a bundle is updated. */
        void remember(EmbeddedNode node, String bundle) {
            generations.computeIfAbsent(bundle, _ -> new ArrayList<>()).add(new WeakReference<>(node.loader(bundle)));
        }

        /** The figures without waiting for anything to be freed. */
        Figures current(EmbeddedNode node, String bundle) {
            return new Figures(1 + old(bundle, node.loader(bundle)), countThreads(), metaspaceBytes());
        }

        /** Runs the collector until only the spare loaders and threads are left or the time is over, and returns the figures. */
        Figures awaitSpare(EmbeddedNode node, String bundle, Figures before) throws InterruptedException {
            long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(COLLECT_SECONDS);
            Figures now = current(node, bundle);
            while (!now.hasOnlySpareBeyond(before) && System.nanoTime() - untilNanos < 0) {
                TimeUnit.NANOSECONDS.sleep(Math.max(2 * collectionNanos(), TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS)));
                now = current(node, bundle);
            }
            return now;
        }

        /** Runs the collector until nothing more is freed or the time is over, and returns the figures. */
        Figures measure(EmbeddedNode node, String bundle) throws InterruptedException {
            ClassLoader inUse = node.loader(bundle);
            collect(bundle, inUse);
            long metaspaceBytes = metaspaceBytes();
            int threads = Integer.MAX_VALUE;
            for (int look = 0; look < LOOKS; look++) {
                threads = Math.min(threads, countThreads());
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
            return new Figures(1 + old(bundle, inUse), threads, metaspaceBytes);
        }

        private void collect(String bundle, ClassLoader inUse) throws InterruptedException {
            long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(COLLECT_SECONDS);
            long pauseNanos = collectionNanos();
            long left = old(bundle, inUse);
            for (int same = 0; left > 0 && (left > SPARE || same < LOOKS) && System.nanoTime() - until < 0; same++) {
                // The node is in this process. It runs at least two thirds of the time, or its clients would time out on a slow machine.
                TimeUnit.NANOSECONDS.sleep(Math.max(2 * pauseNanos, TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS)));
                pauseNanos = collectionNanos();
                long now = old(bundle, inUse);
                same = now == left ? same : 0;
                left = now;
            }
        }

        private static long collectionNanos() {
            long fromNanos = System.nanoTime();
            System.gc();
            return System.nanoTime() - fromNanos;
        }

        private long old(String bundle, ClassLoader inUse) {
            return generations.get(bundle).stream().map(WeakReference::get).filter(loader -> loader != null && loader != inUse).distinct().count();
        }

        /**
         * The JIT compiler stores profiles of methods in the metaspace, which therefore grows while a process warms up; {@code -XX:TieredStopAtLevel=1} avoids
         * this.
         */
        private static boolean compilerProfiles() {
            return !ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).getVMOption("TieredStopAtLevel").getValue().equals("1");
        }

        private static int countThreads() {
            return threadsByName().entrySet().stream().mapToInt(pool -> Math.max(0, pool.getValue() - MAX_READ_THREADS.getOrDefault(pool.getKey(), 0))).sum();
        }

        /** Each number in a name is replaced by N. */
        static Map<String, Integer> threadsByName() {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            return Stream.of(threads.getThreadInfo(threads.getAllThreadIds())).filter(Objects::nonNull).map(ThreadInfo::getThreadName)
                    .filter(name -> OF_CLIENTS.stream().noneMatch(name::startsWith))
                    .collect(Collectors.toMap(name -> name.replaceAll("\\d+", "N"), _ -> 1, Integer::sum, TreeMap::new));
        }

        private static long metaspaceBytes() {
            return ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getName().equals("Metaspace")).findFirst()
                    .map(MemoryPoolMXBean::getUsage).orElseThrow().getUsed();
        }
    }
}
