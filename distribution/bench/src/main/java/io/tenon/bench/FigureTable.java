package io.tenon.bench;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Named figures of several servers and rounds, as a table in Markdown with a row for each figure. */
final class FigureTable {
    private final List<String> servers;
    /** By the figure's name and the server. The values of a server are in the order of the rounds. */
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    /** @param servers first the one to measure, then the baseline */
    FigureTable(List<String> servers) {
        this.servers = servers;
    }

    void add(String server, Map<String, Double> round) {
        round.forEach((name, value) -> rows.computeIfAbsent(name, _ -> new LinkedHashMap<>()).computeIfAbsent(server, _ -> new ArrayList<>()).add(value));
    }

    void print(PrintStream out) {
        boolean compared = servers.size() > 1;
        out.println("| | " + String.join(" | ", servers) + (compared ? " | ratio |" : " |"));
        out.println("|---|" + "---:|".repeat(servers.size() + (compared ? 1 : 0)));
        rows.forEach((name, values) -> {
            List<String> cells = new ArrayList<>(List.of(name));
            servers.forEach(server -> cells.add(values.containsKey(server) ? spread(values.get(server)) : ""));
            if (compared) {
                cells.add(ratio(values.getOrDefault(servers.getFirst(), List.of()), values.getOrDefault(servers.get(1), List.of())));
            }
            out.println("| " + String.join(" | ", cells) + " |");
        });
        rows.getOrDefault(HostTime.FIGURE, Map.of()).forEach((server, stolen) -> IntStream.range(0, stolen.size())
                .filter(round -> stolen.get(round) > HostTime.MAX_STOLEN_PERCENT).forEach(round -> out.printf(
                        "%n**Round %d of %s is distorted**: the host stole %.0f %% of the processor time.%n", round + 1, server, stolen.get(round))));
    }

    private static String spread(List<Double> values) {
        double[] numbers = values.stream().mapToDouble(value -> value).toArray();
        return Rounds.withSpread(values.stream().allMatch(value -> value >= 100 || value == Math.rint(value)) ? "%,.0f" : "%,.1f", numbers);
    }

    /** The ratios of the single rounds; there are none if the baseline was 0, or if a server lacks the figure. */
    private static String ratio(List<Double> one, List<Double> other) {
        return other.contains(0.0) || one.isEmpty() || one.size() != other.size() ? ""
                : Rounds.withSpread("%.2f", IntStream.range(0, one.size()).mapToDouble(at -> one.get(at) / other.get(at)).toArray());
    }
}
