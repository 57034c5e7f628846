package io.tenon.bench;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Repeated measurements of several servers. */
final class Rounds {

    private Rounds() {
    }

    /** The order of the servers in a round. It alternates, because a server's place in the order changes its result by up to a fifth. */
    static <T> List<T> order(List<T> servers, int round) {
        return round % 2 == 0 ? servers : servers.reversed();
    }

    /**
     * The median of the rounds, followed by the lowest and the highest value if there are several.
     *
     * @param format of one number
     */
    static String withSpread(String format, double[] values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        String median = String.format(Locale.ROOT, format, ResultTable.median(sorted));
        return sorted.length == 1 ? median : median + String.format(Locale.ROOT, " (" + format + " to " + format + ")", sorted[0], sorted[sorted.length - 1]);
    }
}
