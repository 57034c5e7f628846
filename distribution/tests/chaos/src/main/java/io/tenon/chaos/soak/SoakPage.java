package io.tenon.chaos.soak;

import com.google.common.collect.Maps;
import com.google.common.html.HtmlEscapers;
import io.tenon.chaos.history.Anomaly;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of a run so far, as one page of HTML that needs no other file. One thread. */
final class SoakPage {
    private static final List<String> COLOURS = List.of("#0072b2", "#e69f00", "#009e73");
    private static final int WIDTH = 400;
    private static final int HEIGHT = 160;
    private static final int TICKS = 4;

    private final Map<Quantity, Map<String, NavigableMap<Double, Double>>> series = new EnumMap<>(Quantity.class);
    /** By line, the minutes of the values that were measured just after a series of updates. */
    private final Map<String, Set<Double>> updatedMinutes = new HashMap<>();

    void add(Quantity quantity, String line, double minute, double value) {
        series.computeIfAbsent(quantity, _ -> new TreeMap<>()).computeIfAbsent(line, _ -> new TreeMap<>()).put(minute, value);
    }

    /** The values of this line and minute follow a series of updates. */
    void markUpdated(String line, double minute) {
        updatedMinutes.computeIfAbsent(line, _ -> new HashSet<>()).add(minute);
    }

    /** The quantities whose line of this name keeps growing, in a member that has had this many updates of bundles. */
    List<String> growthOf(String line, long updates) {
        return series.entrySet().stream().filter(chart -> chart.getValue().containsKey(line))
                .flatMap(chart -> growthOf(chart.getKey(), line, updates).stream()).toList();
    }

    private Optional<String> growthOf(Quantity quantity, String line, long updates) {
        NavigableMap<Double, Double> values = series.get(quantity).get(line);
        Set<Double> updated = updatedMinutes.getOrDefault(line, Set.of());
        return quantity.fallsWithUpdates() && updated.size() >= Quantity.MIN_TREND_VALUES
                ? quantity.trend(new TreeMap<>(Maps.filterKeys(values, updated::contains)), values.lastKey())
                : quantity.growth(List.copyOf(values.values()), updates);
    }

    String html(String verdict, List<Anomaly> anomalies, Map<String, Map<String, Long>> tables) {
        StringBuilder page = new StringBuilder("""
                <!DOCTYPE html>
                <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Tenon soak test</title>
                <style>
                body { font: 15px sans-serif; margin: 2em auto; max-width: 1300px; padding: 0 1em; color: #222 }
                main { display: grid; grid-template-columns: repeat(auto-fill, minmax(340px, 1fr)); gap: 1em 2em }
                h2 { font-size: 1em } text { font-size: 12px; fill: #555 } pre { color: #b00020; white-space: pre-wrap }
                table { width: 100% } td + td { text-align: right }
                </style>
                <h1>Tenon soak test</h1>
                """);
        page.append("<p>").append(escape(verdict)).append("</p>\n");
        anomalies.forEach(anomaly -> page.append("<pre>").append(escape(anomaly.toString())).append("</pre>\n"));
        page.append("<p>The horizontal axes show minutes. Only m2 gets series of updates and swaps, and only m3 is restarted.</p>\n<main>\n");
        series.forEach((quantity, lines) -> page.append(section(quantity.title(), chart(lines))));
        tables.forEach((title, rows) -> page.append(section(title, rows.entrySet().stream()
                .map(row -> format("<tr><td>%s<td>%,d", escape(row.getKey()), row.getValue())).collect(Collectors.joining("\n", "<table>", "</table>")))));
        return page.append("</main></html>\n").toString();
    }

    private static String section(String title, String content) {
        return "<section><h2>" + escape(title) + "</h2>\n" + content + "</section>\n";
    }

    private static String chart(Map<String, NavigableMap<Double, Double>> lines) {
        double maxX = axisEnd(lines.values().stream().map(NavigableMap::lastKey));
        double maxY = axisEnd(lines.values().stream().flatMap(points -> points.values().stream()));
        StringBuilder svg = new StringBuilder(format("<svg viewBox='-50 -28 %d %d'>", WIDTH + 70, HEIGHT + 52));
        for (int tick = 0; tick <= TICKS; tick++) {
            int y = HEIGHT - tick * HEIGHT / TICKS;
            svg.append(format("<path d='M0 %dH%d' stroke='#ddd'/><text x='-6' y='%d' text-anchor='end'>%,.0f</text>", y, WIDTH, y + 4, maxY * tick / TICKS));
            svg.append(format("<text x='%d' y='%d' text-anchor='middle'>%,.0f</text>", tick * WIDTH / TICKS, HEIGHT + 18, maxX * tick / TICKS));
        }
        int index = 0;
        for (Map.Entry<String, NavigableMap<Double, Double>> line : lines.entrySet()) {
            String colour = COLOURS.get(index);
            String points = line.getValue().entrySet().stream().map(point -> format("%.1f,%.1f", point.getKey() / maxX * WIDTH,
                    HEIGHT - point.getValue() / maxY * HEIGHT)).collect(Collectors.joining(" "));
            svg.append(format("<polyline points='%s' fill='none' stroke='%s' stroke-width='1.5'/>", points, colour));
            svg.append(format("<text x='%d' y='-14' style='fill: %s'>&#9632; %s</text>", index++ * WIDTH / COLOURS.size(), colour, escape(line.getKey())));
        }
        return svg.append("</svg>").toString();
    }

    /** The first value from the maximum on at which each tick has one significant digit. */
    private static double axisEnd(Stream<Double> values) {
        double step = Math.max(1, values.max(Double::compare).orElse(0.0) / TICKS);
        double magnitude = Math.pow(10, Math.floor(Math.log10(step)));
        return Math.ceil(step / magnitude) * magnitude * TICKS;
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    private static String escape(String text) {
        return HtmlEscapers.htmlEscaper().escape(text);
    }
}
