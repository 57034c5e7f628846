package io.tenon.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A table in Markdown with fixed columns. A row has a label, and gets a value for each column in each round. A cell summarizes those values. */
final class ColumnTable {
    static final String SERVER = "server";

    private final Layout layout;
    private final List<String> heads;
    private final List<Column> columns = new ArrayList<>();
    /** By the label and the server. The values of a server are in the order of the rounds. */
    private final Map<String, Map<String, List<double[]>>> rows = new LinkedHashMap<>();

    private enum Layout { ROW_FOR_EACH_SERVER, SIDE_BY_SIDE, SIDE_BY_SIDE_WITH_RATIOS }

    private record Column(String title, Function<double[], String> summary) {
    }

    private ColumnTable(Layout layout, String... heads) {
        this.layout = layout;
        this.heads = List.of(heads);
    }

    /** @param heads of the first columns: {@link #SERVER} for the name of the server, and any other for the label */
    static ColumnTable rowForEachServer(String... heads) {
        return new ColumnTable(Layout.ROW_FOR_EACH_SERVER, heads);
    }

    /** A table in which each server has all columns. */
    static ColumnTable sideBySide(String labelHead) {
        return new ColumnTable(Layout.SIDE_BY_SIDE, labelHead);
    }

    /** As {@link #sideBySide}, followed by the ratios of the first server to each other one. */
    static ColumnTable sideBySideWithRatios(String labelHead) {
        return new ColumnTable(Layout.SIDE_BY_SIDE_WITH_RATIOS, labelHead);
    }

    /** Adds columns with the median and the range of their values. */
    ColumnTable spread(int decimals, String... titles) {
        Arrays.stream(titles).forEach(title -> columns.add(new Column(title, values -> Rounds.withSpread("%,." + decimals + "f", values))));
        return this;
    }

    ColumnTable median(int decimals, String title) {
        return column(decimals, title, Rounds::median);
    }

    ColumnTable min(int decimals, String title) {
        return column(decimals, title, values -> Arrays.stream(values).min().orElseThrow());
    }

    ColumnTable max(int decimals, String title) {
        return column(decimals, title, values -> Arrays.stream(values).max().orElseThrow());
    }

    ColumnTable sum(String title) {
        return column(0, title, values -> Arrays.stream(values).sum());
    }

    private ColumnTable column(int decimals, String title, ToDoubleFunction<double[]> summary) {
        columns.add(new Column(title, values -> String.format(Locale.ROOT, "%,." + decimals + "f", summary.applyAsDouble(values))));
        return this;
    }

    /** Fixes the order of the rows. Otherwise it is that of their first values. */
    ColumnTable inOrder(List<String> labels) {
        labels.forEach(label -> rows.put(label, new LinkedHashMap<>()));
        return this;
    }

    void add(String label, String server, double... values) {
        if (values.length != columns.size()) {
            throw new IllegalArgumentException(values.length + " values for " + columns.size() + " columns");
        }
        rows.computeIfAbsent(label, _ -> new LinkedHashMap<>()).computeIfAbsent(server, _ -> new ArrayList<>()).add(values);
    }

    /** The values of one round, for a line of progress. */
    String describe(String label, double... values) {
        return IntStream.range(0, columns.size()).mapToObj(at -> columns.get(at).title + " " + columns.get(at).summary.apply(new double[] {values[at]}))
                .collect(Collectors.joining("; ", label.isEmpty() ? "" : label + ": ", ""));
    }

    /** @param servers first the one to measure, then the baselines */
    String text(List<String> servers) {
        List<List<String>> lines = layout == Layout.ROW_FOR_EACH_SERVER ? linesOfServers() : linesOfLabels(servers);
        String alignment = "|" + "---|".repeat(heads.size()) + "---:|".repeat(lines.getFirst().size() - heads.size()) + "\n";
        return line(lines.getFirst()) + alignment + lines.stream().skip(1).map(ColumnTable::line).collect(Collectors.joining());
    }

    private List<List<String>> linesOfServers() {
        List<String> titles = new ArrayList<>(heads);
        columns.forEach(column -> titles.add(column.title));
        List<List<String>> lines = new ArrayList<>(List.of(titles));
        rows.forEach((label, byServer) -> byServer.keySet().forEach(server -> {
            List<String> cells = new ArrayList<>(heads.stream().map(head -> head.equals(SERVER) ? server : label).toList());
            cells.addAll(summaries(label, server));
            lines.add(cells);
        }));
        return lines;
    }

    /** The first column of a server has its name. The head of a ratio has the first word of its column, without the unit. */
    private List<List<String>> linesOfLabels(List<String> servers) {
        List<String> baselines = layout == Layout.SIDE_BY_SIDE_WITH_RATIOS ? servers.subList(1, servers.size()) : List.of();
        List<String> titles = new ArrayList<>(heads);
        for (String server : servers) {
            titles.add(server + " " + columns.getFirst().title);
            columns.stream().skip(1).forEach(column -> titles.add(column.title));
        }
        baselines.forEach(baseline -> columns.forEach(column -> titles.add(Rounds.ratioTitle(servers, baseline) + " " + column.title.split(" ", 2)[0])));
        List<List<String>> lines = new ArrayList<>(List.of(titles));
        for (String label : rows.keySet()) {
            List<String> cells = new ArrayList<>(List.of(label));
            servers.forEach(server -> cells.addAll(summaries(label, server)));
            baselines.forEach(baseline -> IntStream.range(0, columns.size())
                    .forEach(at -> cells.add(Rounds.ratio(values(label, servers.getFirst(), at), values(label, baseline, at)))));
            lines.add(cells);
        }
        return lines;
    }

    private List<String> summaries(String label, String server) {
        return IntStream.range(0, columns.size()).mapToObj(at -> columns.get(at).summary.apply(values(label, server, at))).toList();
    }

    private double[] values(String label, String server, int column) {
        return rows.get(label).get(server).stream().mapToDouble(round -> round[column]).toArray();
    }

    static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
