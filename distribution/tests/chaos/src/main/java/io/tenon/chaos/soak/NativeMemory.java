package io.tenon.chaos.soak;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Divides a JVM's memory outside the heap into categories, from the answers of {@code jcmd}. The JVM needs glibc. */
final class NativeMemory {
    static final String COMMANDS = "VM.native_memory summary scale=KB\nSystem.native_heap_info\n";

    private static final double KIB = 1024;
    private static final Pattern CATEGORY = Pattern.compile("(?m)^- +([\\w ]+) \\(reserved=\\d+KB, committed=(\\d+)KB");
    /** The committed but unused part of the metaspace. Unloaded classes leave such gaps, which grow for some hundred updates and are then reused. */
    private static final Pattern METASPACE_GAPS = Pattern.compile("(?m)^ +\\( +waste=(\\d+)KB");
    /** The heap has a figure of its own. The compilers' arenas last only seconds, and the tracking's own memory follows the other categories. */
    private static final Set<String> IGNORED = Set.of("Java Heap", "Arena Chunk", "Compiler", "Native Memory Tracking");
    private static final Map<String, Quantity> QUANTITIES = Map.of("Code", Quantity.CODE, "Class", Quantity.CLASSES, "Metaspace", Quantity.CLASSES,
            "Symbol", Quantity.CLASSES, "Shared class space", Quantity.CLASSES, "GC", Quantity.COLLECTOR, "GCCardSet", Quantity.COLLECTOR,
            "Thread", Quantity.STACKS, "Other", Quantity.DIRECT_BUFFERS, "Synchronization", Quantity.LOCKS);

    private NativeMemory() {
    }

    /**
     * In MiB. The JVM does not track native libraries, so they get the bytes that malloc has handed out beyond the JVM's own. Without native memory tracking,
     * only the free memory of malloc is known.
     */
    static Map<Quantity, Double> parse(String printed) throws IOException {
        Map<Quantity, Double> mib = new EnumMap<>(Quantity.class);
        long freeBytes = mallocBytes(printed, "fast") + mallocBytes(printed, "rest");
        mib.put(Quantity.MALLOC_FREE, freeBytes / KIB / KIB);
        if (printed.contains("Native memory tracking is not enabled")) {
            return mib;
        }
        CATEGORY.matcher(printed).results().filter(found -> !IGNORED.contains(found.group(1)))
                .forEach(found -> mib.merge(QUANTITIES.getOrDefault(found.group(1), Quantity.OTHER_JVM), Long.parseLong(found.group(2)) / KIB, Double::sum));
        mib.put(Quantity.METASPACE_GAPS, METASPACE_GAPS.matcher(printed).results().mapToLong(found -> Long.parseLong(found.group(1))).sum() / KIB);
        mib.merge(Quantity.CLASSES, -mib.get(Quantity.METASPACE_GAPS), Double::sum);
        long allocatedBytes = mallocBytes(printed, "current") + mallocBytes(printed, "mmap") - freeBytes;
        mib.put(Quantity.JVM_MALLOC, lastNumber(printed, "(?m)^ +malloc: (\\d+)KB") / KIB);
        mib.put(Quantity.LIBRARIES, Math.max(0, allocatedBytes / KIB / KIB - mib.get(Quantity.JVM_MALLOC)));
        return mib;
    }

    /** The sums follow the figures of each arena. */
    private static long mallocBytes(String printed, String type) throws IOException {
        return lastNumber(printed, "type=\"" + type + "\"[^>]* size=\"(\\d+)\"");
    }

    /** The first group of the last match. */
    static long lastNumber(String printed, String pattern) throws IOException {
        return Pattern.compile(pattern).matcher(printed).results().map(found -> Long.parseLong(found.group(1))).reduce((_, later) -> later)
                .orElseThrow(() -> new IOException("the answer of jcmd has nothing like " + pattern + ": " + printed));
    }
}
