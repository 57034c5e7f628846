package io.tenon.bench;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Results of the same loads on several servers, one per round, as a table in Markdown: medians, and the median of the ratios. */
final class ResultTable {
    private final List<String> servers;
    private final Map<String, Map<String, List<LoadResult>>> rows = new LinkedHashMap<>();

    /** @param servers first the one to measure, then the baseline */
    ResultTable(List<String> servers) {
        this.servers = servers;
    }

    void add(String row, String server, LoadResult result) {
        rows.computeIfAbsent(row, name -> new LinkedHashMap<>()).computeIfAbsent(server, name -> new ArrayList<>()).add(result);
    }

    void print(PrintStream out) {
        boolean compared = servers.size() > 1;
        out.printf("| load | %s |%n", String.join(" | ", servers.stream().map(name -> name + " /s | p99 ms | CPU us").toList())
                + (compared ? " | ratio /s | ratio p99 | ratio CPU" : ""));
        out.println("|---|" + "---:|".repeat(servers.size() * 3 + (compared ? 3 : 0)));
        rows.forEach((name, results) -> {
            StringBuilder line = new StringBuilder("| ").append(name);
            for (String server : servers) {
                line.append(String.format(" | %,.0f | %,.2f | %,.1f", median(results.get(server), LoadResult::perSecond),
                        median(results.get(server), LoadResult::p99Millis), median(results.get(server), LoadResult::cpuMicros)));
            }
            if (compared) {
                List<LoadResult> one = results.get(servers.getFirst());
                List<LoadResult> other = results.get(servers.get(1));
                line.append(String.format(" | %s | %s | %s", ratio(one, other, LoadResult::perSecond), ratio(one, other, LoadResult::p99Millis),
                        ratio(one, other, LoadResult::cpuMicros)));
            }
            out.println(line.append(" |"));
        });
    }

    private static double median(List<LoadResult> results, ToDoubleFunction<LoadResult> figure) {
        return median(results.stream().mapToDouble(figure).toArray());
    }

    /** The median of the ratios of each round, not the ratio of the medians, and their spread. */
    private static String ratio(List<LoadResult> one, List<LoadResult> other, ToDoubleFunction<LoadResult> figure) {
        double[] ratios = new double[one.size()];
        for (int round = 0; round < ratios.length; round++) {
            ratios[round] = figure.applyAsDouble(one.get(round)) / figure.applyAsDouble(other.get(round));
        }
        return Rounds.withSpread("%.2f", ratios);
    }

    static double median(double[] values) {
        Arrays.sort(values);
        int middle = values.length / 2;
        return values.length % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
    }
}
