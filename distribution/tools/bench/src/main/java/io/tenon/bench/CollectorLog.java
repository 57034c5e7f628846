package io.tenon.bench;

import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The sums of some lines in the log of the garbage collector G1.
 *
 * @param copiedBytes   survived a collection, and were copied during its pause
 * @param promotedBytes the part of them that went to the old generation
 */
record CollectorLog(double pauseMillis, double longestMillis, long copiedBytes, long promotedBytes) {

    private static final Pattern PAUSE = Pattern.compile(" Pause .* (\\d+)[.,](\\d+)ms$");
    private static final Pattern COPIED = Pattern.compile(" (Young|Old) (?:PLAB allocation:.* used|other allocation:.* direct allocated): (\\d+)B");

    /** Lets a JVM write this log. It reads the variable after its command line, and other programs ignore it. */
    static Map<String, String> environment(Path file) {
        return Map.of("_JAVA_OPTIONS", System.getenv().getOrDefault("_JAVA_OPTIONS", "") + " -Xlog:async '-Xlog:gc,gc+plab=debug:file=\"" + file
                + "\":uptime:filecount=0'");
    }

    static CollectorLog parse(List<String> lines) {
        DoubleSummaryStatistics pauses = new DoubleSummaryStatistics();
        long copiedBytes = 0;
        long promotedBytes = 0;
        for (String line : lines) {
            Matcher pause = PAUSE.matcher(line);
            Matcher copied = COPIED.matcher(line);
            if (pause.find()) {
                pauses.accept(Double.parseDouble(pause.group(1) + "." + pause.group(2)));
            } else if (copied.find()) {
                long bytes = Long.parseLong(copied.group(2));
                copiedBytes += bytes;
                promotedBytes += copied.group(1).equals("Old") ? bytes : 0;
            }
        }
        return new CollectorLog(pauses.getSum(), Math.max(0, pauses.getMax()), copiedBytes, promotedBytes);
    }
}
