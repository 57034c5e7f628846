package io.tenon.chaos.soak;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.IntStream;

/** The figures that a run takes after each round, each with a chart. */
enum Quantity {
    /** This sum and the next one follow the size that the collector chooses for the heap, so only their parts are judged. */
    RESIDENT("Resident memory, MiB", Double.POSITIVE_INFINITY),
    PRIVATE("Private resident memory, MiB", Double.POSITIVE_INFINITY),
    HEAP("Heap after a full collection, MiB", 8),
    NATIVE_MEMORY("Resident memory outside the heap, MiB", 32),
    /** The JVM compiles rarely used code for hours, but its code cache has a fixed size. So this has a {@link #maximum} in the place of a tolerance. */
    CODE("Native memory: compiled code, MiB", Double.POSITIVE_INFINITY),
    CLASSES("Native memory: classes and their profiles, MiB", 3),
    /** This levels off only after more updates than a run of hours has, so it has a {@link #maximum} too. */
    METASPACE_GAPS("Native memory: gaps between classes, MiB", Double.POSITIVE_INFINITY),
    LOCKS("Native memory: locks of the JVM, MiB", 1),
    COLLECTOR("Native memory: garbage collector, MiB", 2),
    STACKS("Native memory: stacks, MiB", 2),
    DIRECT_BUFFERS("Native memory: direct buffers, MiB", 4),
    OTHER_JVM("Native memory: other parts of the JVM, MiB", 1),
    LIBRARIES("Native memory: libraries, such as TLS and RocksDB, MiB", 2),
    /** The categories above judge this figure and the next two. */
    JVM_MALLOC("Native memory: all that the JVM has from malloc, MiB", Double.POSITIVE_INFINITY),
    METASPACE("Used metaspace, MiB", Double.POSITIVE_INFINITY),
    CODE_CACHE("Used code cache, MiB", Double.POSITIVE_INFINITY),
    /** This includes the pages that a trim has returned to the system. The others count as {@link #NATIVE_MEMORY}. */
    MALLOC_FREE("Free memory in the arenas of malloc, MiB", Double.POSITIVE_INFINITY),
    LOADED_CLASSES("Loaded classes", 500),
    CLASS_LOADERS("Class loaders of bundles", 3),
    THREADS("Threads", 6),
    DESCRIPTORS("Open files and sockets", 6),
    /** The tolerance is one segment of the log. */
    DISK("Data directory, MiB", 64),
    FRAMEWORK_CACHE("Data directory: the framework's cache, MiB", 4),
    /** The jars of rollouts stay for an hour. */
    KEPT_JARS("Data directory: kept jars and those of rollouts, MiB", 8),
    BACKUP("Backup, MiB", 64),
    LATENCY("Latency, faults included, ms", Double.POSITIVE_INFINITY),
    FAILURES("Requests that failed in a round", Double.POSITIVE_INFINITY);

    /** With fewer series of updates, {@link #trend} would rest on too few values. */
    static final int MIN_TREND_VALUES = 8;
    private static final int PARTS = 4;
    /** Half of the default code cache. */
    private static final double MAX_CODE_MIB = 120;
    /** About twice the classes of all bundles that a run updates. */
    private static final double MAX_GAPS_MIB = 32;
    private static final double KIB = 1024;

    private final String title;
    private final double tolerance;

    Quantity(String title, double tolerance) {
        this.title = title;
        this.tolerance = tolerance;
    }

    String title() {
        return title;
    }

    private double maximum() {
        return switch (this) {
            case CODE -> MAX_CODE_MIB;
            case METASPACE_GAPS -> MAX_GAPS_MIB;
            default -> Double.POSITIVE_INFINITY;
        };
    }

    /**
     * Java 25 does not free the lock of a method's profile when it unloads the class (ADR 77). This allows about 470 such locks. Their names count as other
     * parts of the JVM, and malloc's overhead for both counts as libraries. Resident memory also has the headers that the tracking adds.
     */
    private int maxKibPerUpdate() {
        return switch (this) {
            case LOCKS -> 48;
            case OTHER_JVM -> 8;
            case LIBRARIES -> 16;
            case NATIVE_MEMORY -> 88;
            default -> 0;
        };
    }

    /**
     * Describes growth that does not end. The first quarter of the values is a warm-up. Each other quarter counts with its lower quartile, which ignores the
     * peaks of events. A leak raises that twice, and by more than the tolerance in all; a single step, such as a library that is loaded, does not.
     *
     * @param updates of bundles in the whole run. Half of them lie between the quarters that are compared.
     */
    Optional<String> growth(List<Double> values, long updates) {
        return growthBeyond(values, tolerance + maxKibPerUpdate() / KIB * (double) updates / 2);
    }

    /** As {@link #growth}, with this limit in the place of the tolerance and the allowance for updates. */
    Optional<String> growthBeyond(List<Double> values, double limit) {
        if (values.stream().anyMatch(value -> value > maximum())) {
            return Optional.of(String.format(Locale.ROOT, "%s: more than %.0f", title, maximum()));
        }
        if (values.size() < PARTS) {
            return Optional.empty();
        }
        double[] levels = levels(values);
        boolean grows = levels[2] - levels[0] > limit && Math.min(levels[1] - levels[0], levels[2] - levels[1]) > limit / 4;
        return grows ? Optional.of(String.format(Locale.ROOT, "%s: %.1f, %.1f and %.1f in the last three quarters of the run", title, levels[0], levels[1],
                levels[2])) : Optional.empty();
    }

    /** A series of updates unloads classes that later events load again, so the level of these quantities depends on the order of the events. */
    boolean fallsWithUpdates() {
        return this == CLASSES || this == LOADED_CLASSES;
    }

    /**
     * Describes growth between equal points of a cycle. The first quarter of the values is a warm-up. The slope is the median of the slopes between all pairs
     * of the others, which ignores a single peak. As in {@link #growth}, the tolerance holds for half of the run.
     *
     * @param values at least {@link #MIN_TREND_VALUES}, by their minutes
     */
    Optional<String> trend(NavigableMap<Double, Double> values, double runMinutes) {
        List<Map.Entry<Double, Double>> points = values.entrySet().stream().skip(values.size() / PARTS).toList();
        double[] slopes = points.stream().flatMapToDouble(first -> values.tailMap(first.getKey(), false).entrySet().stream()
                .mapToDouble(second -> (second.getValue() - first.getValue()) / (second.getKey() - first.getKey()))).sorted().toArray();
        double rise = slopes[slopes.length / 2] * runMinutes / 2;
        return rise > tolerance ? Optional.of(String.format(Locale.ROOT, "%s: %.1f more in half of the run, measured after each series of updates", title,
                rise)) : Optional.empty();
    }

    /** The lower quartiles of the last three quarters of at least four values. */
    static double[] levels(List<Double> values) {
        return IntStream.range(1, PARTS).mapToDouble(part -> {
            List<Double> sorted = values.subList(part * values.size() / PARTS, (part + 1) * values.size() / PARTS).stream().sorted().toList();
            return sorted.get(sorted.size() / 4);
        }).toArray();
    }
}
