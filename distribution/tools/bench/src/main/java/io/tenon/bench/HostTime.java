package io.tenon.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The time of all processors since the machine has started, in clock ticks.
 *
 * @param stolenTicks the part in which the host of this virtual machine ran others
 */
record HostTime(long totalTicks, long stolenTicks) {

    static final String FIGURE = "processor time stolen by the host, %";
    /** Above this share, latencies show the host and not the server. */
    static final double MAX_STOLEN_PERCENT = 10;
    /** The place of {@code steal} in the line. The later columns repeat parts of the earlier ones. */
    private static final int STEAL = 8;

    static HostTime now() throws IOException {
        return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    }

    /** @param line the first of {@code /proc/stat} */
    static HostTime parse(String line) {
        String[] columns = line.split(" +");
        return new HostTime(Arrays.stream(columns, 1, STEAL + 1).mapToLong(Long::parseLong).sum(), Long.parseLong(columns[STEAL]));
    }

    double stolenPercentSince(HostTime before) {
        return 100.0 * (stolenTicks - before.stolenTicks) / Math.max(1, totalTicks - before.totalTicks);
    }
}
