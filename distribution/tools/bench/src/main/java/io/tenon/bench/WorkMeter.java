package io.tenon.bench;

import io.tenon.servers.ProcessUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the work of a cluster's members from its construction on. A busy host distorts counts less than times. No member may restart meanwhile. */
final class WorkMeter {

    private static final List<String> ALLOCATION_METRICS = List.of("jvm_memory_allocated_bytes_total", "go_memstats_alloc_bytes_total");

    private final List<Reading> before = new ArrayList<>();
    private final long startNanos = System.nanoTime();

    /** The counts of a member since its start. */
    private record Reading(MemberUnderTest member, double cpuSeconds, Map<String, Long> wakeUps, long readsAndWrites, double allocatedBytes,
            List<String> collectorLines, long majorFaults) {

        static Reading of(MemberUnderTest member) throws IOException {
            Map<String, Double> metrics = member.metrics().orElse(Map.of());
            ProcessUsage usage = member.usage();
            return new Reading(member, usage.cpuSeconds(), usage.wakeUps(), usage.readsAndWrites(),
                    ALLOCATION_METRICS.stream().filter(metrics::containsKey).mapToDouble(metrics::get).findFirst().orElse(0), member.collectorLines(),
                    usage.majorFaults());
        }

        /** Threads that have ended since are not counted. */
        long wakeUpsSince(Reading earlier) {
            return wakeUps.entrySet().stream().mapToLong(thread -> thread.getValue() - earlier.wakeUps.getOrDefault(thread.getKey(), 0L)).sum();
        }
    }

    WorkMeter(ClusterUnderTest cluster) throws IOException {
        for (MemberUnderTest member : cluster.members()) {
            before.add(Reading.of(member));
        }
    }

    /** The work of all members for each request, and their pauses. Only a JVM has the figures of its collector. */
    Map<String, Double> figures(double requests) throws IOException {
        double memberMillis = before.size() * (System.nanoTime() - startNanos) / 1e6;
        Map<String, Double> figures = new LinkedHashMap<>();
        for (Reading first : before) {
            Reading last = Reading.of(first.member);
            figures.merge("CPU a request, µs", 1e6 * (last.cpuSeconds - first.cpuSeconds) / requests, Double::sum);
            figures.merge("wake-ups a request", last.wakeUpsSince(first) / requests, Double::sum);
            figures.merge("`read` and `write` calls a request", (last.readsAndWrites - first.readsAndWrites) / requests, Double::sum);
            figures.merge("allocated KB a request", (last.allocatedBytes - first.allocatedBytes) / 1e3 / requests, Double::sum);
            if (!last.collectorLines.isEmpty()) {
                CollectorLog log = CollectorLog.parse(last.collectorLines.subList(first.collectorLines.size(), last.collectorLines.size()));
                figures.merge("KB copied in pauses, a request", log.copiedBytes() / 1e3 / requests, Double::sum);
                figures.merge("promoted KB a request", log.promotedBytes() / 1e3 / requests, Double::sum);
                figures.merge("pauses, ms in a second", 1e3 * log.pauseMillis() / memberMillis, Double::sum);
                figures.merge("longest pause, ms", log.longestMillis(), Math::max);
            }
            figures.merge("major page faults", (double) (last.majorFaults - first.majorFaults), Double::sum);
            figures.merge("resident MiB of the largest member", (double) (first.member.usage().residentBytes() >> 20), Math::max);
        }
        return figures;
    }
}
