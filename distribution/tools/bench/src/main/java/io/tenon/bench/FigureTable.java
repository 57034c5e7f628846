package io.tenon.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Named figures of several servers and rounds, as a table in Markdown: a row for each figure, with the ratio of the first server to each other one. */
final class FigureTable {
    private final List<String> servers;
    /** By the figure's name and the server. The values of a server are in the order of the rounds. */
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    /** @param servers first the one to measure, then the baselines */
    FigureTable(List<String> servers) {
        this.servers = servers;
    }

    void add(String server, String figure, double value) {
        rows.computeIfAbsent(figure, _ -> new LinkedHashMap<>()).computeIfAbsent(server, _ -> new ArrayList<>()).add(value);
    }

    String text() {
        List<String> baselines = servers.subList(1, servers.size());
        List<String> heads = new ArrayList<>(servers);
        baselines.forEach(baseline -> heads.add(Rounds.ratioTitle(servers, baseline)));
        StringBuilder text = new StringBuilder("| " + ColumnTable.line(heads) + "|---|" + "---:|".repeat(heads.size()) + "\n");
        for (String figure : rows.keySet()) {
            List<String> cells = new ArrayList<>(List.of(figure));
            servers.forEach(server -> cells.add(spread(values(figure, server))));
            baselines.forEach(baseline -> cells.add(Rounds.ratio(values(figure, servers.getFirst()), values(figure, baseline))));
            text.append(ColumnTable.line(cells));
        }
        return text.toString();
    }

    private double[] values(String figure, String server) {
        return rows.get(figure).getOrDefault(server, List.of()).stream().mapToDouble(value -> value).toArray();
    }

    private static String spread(double[] values) {
        boolean whole = Arrays.stream(values).allMatch(value -> value >= 100 || value == Math.rint(value));
        return values.length == 0 ? "" : Rounds.withSpread(whole ? "%,.0f" : "%,.1f", values);
    }
}
