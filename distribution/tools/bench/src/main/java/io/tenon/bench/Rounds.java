package io.tenon.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The order and the statistics of repeated measurements of several servers. */
final class Rounds {

    private Rounds() {
    }

    /** The order of the servers in a round, counted from 0. It rotates, because a server's place in the order changes its result by up to a fifth. */
    static <T> List<T> order(List<T> servers, int round) {
        List<T> order = new ArrayList<>(servers);
        Collections.rotate(order, -round);
        return order;
    }

    static double median(double[] values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /**
     * The median of the rounds, followed by the lowest and the highest value if there are several.
     *
     * @param format of one number
     */
    static String withSpread(String format, double[] values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        String median = String.format(Locale.ROOT, format, median(sorted));
        return sorted.length == 1 ? median : median + String.format(Locale.ROOT, " (" + format + " to " + format + ")", sorted[0], sorted[sorted.length - 1]);
    }

    /** The ratios of the single rounds, and not the ratio of the medians. There are none if the baseline was 0, or if a server lacks the figure. */
    static String ratio(double[] own, double[] baseline) {
        return own.length == 0 || own.length != baseline.length || Arrays.stream(baseline).anyMatch(value -> value == 0) ? ""
                : withSpread("%.2f", IntStream.range(0, own.length).mapToDouble(at -> own[at] / baseline[at]).toArray());
    }

    /** The head of a column of ratios. It names the baseline only if there are several. */
    static String ratioTitle(List<String> servers, String baseline) {
        return servers.size() == 2 ? "ratio" : "ratio to " + baseline;
    }
}
