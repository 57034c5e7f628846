package io.tenon.chaos.shape;

import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The work of the members, in two counts that other programs on the machine hardly change.
 *
 * @param cpuSeconds without the JVM's compilers and collector, whose share depends on the age of the process and on the free heap
 */
record Work(double cpuSeconds, double allocatedBytes) {
    /** A job of n log n grows by less than twice the growth of n, if n is at least that growth. */
    private static final double MAX_GROWTH = 2.0 * LoadShape.GROWTH;
    /** Work that does not follow the size: timers, code that runs for the first time, and readers that get more of their time in one run. */
    private static final Work TOLERANCE = new Work(2, 400e6);
    private static final Pattern JVM_THREADS = Pattern.compile("C[12] Compiler.*|GC Thread.*|G1 .*|VM Thread");

    /** The work since the members have started. */
    static Work of(ShapeMembers members) throws IOException {
        double cpuSeconds = 0;
        for (ServerProcess process : members.processes()) {
            cpuSeconds += process.usage().cpuSeconds() - process.usage().cpuSecondsOfThreads(JVM_THREADS);
        }
        double allocatedBytes = 0;
        for (ServerAddresses member : members.addresses()) {
            allocatedBytes += ShapeMembers.metric(member, "jvm_memory_allocated_bytes_total");
        }
        return new Work(cpuSeconds, allocatedBytes);
    }

    Work since(Work earlier) {
        return new Work(cpuSeconds - earlier.cpuSeconds, allocatedBytes - earlier.allocatedBytes);
    }

    /** True if this work of a large run is more than n log n allows after the work of its small run. */
    boolean outgrows(Work small) {
        return cpuSeconds > MAX_GROWTH * small.cpuSeconds + TOLERANCE.cpuSeconds
                || allocatedBytes > MAX_GROWTH * small.allocatedBytes + TOLERANCE.allocatedBytes;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%.2f s and %,.0f MB", cpuSeconds, allocatedBytes / 1e6);
    }
}
