package io.tenon.blackbox;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * The content of a node's {@code /metrics} at one moment, as Prometheus reads it.
 *
 * @param types  by metric
 * @param series all of them
 */
public record MetricsScrape(Map<String, String> types, List<Series> series) {
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern LINE = Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\\{(.*)\\})? (\\S+)");
    private static final Pattern LABEL = Pattern.compile("([a-zA-Z_]\\w*)=\"((?:[^\"\\\\]|\\\\.)*)\",?");

    /** One time series. */
    public record Series(String name, Map<String, String> labels, double value) {
    }

    /** @param address of a port, such as {@code http://127.0.0.1:2379} */
    public static MetricsScrape of(String address) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            // The same header as Prometheus sends.
            var request = HttpRequest.newBuilder(URI.create(address + "/metrics")).header("Accept-Encoding", "gzip").build();
            var answer = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            if (answer.statusCode() != 200 || !answer.headers().firstValue("content-type").equals(Optional.of("text/plain; version=0.0.4; charset=utf-8"))) {
                throw new AssertionError(answer.statusCode() + " " + answer.headers().map());
            }
            try (var text = new GZIPInputStream(answer.body())) {
                return parse(new String(text.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    private static MetricsScrape parse(String text) {
        var scrape = new MetricsScrape(new HashMap<>(), new ArrayList<>());
        for (String line : text.split("\n")) {
            Matcher type = TYPE.matcher(line);
            Matcher series = LINE.matcher(line);
            if (type.matches()) {
                scrape.types.put(type.group(1), type.group(2));
            } else if (series.matches()) {
                double value = Double.parseDouble(series.group(3).replace("Inf", "Infinity"));
                scrape.series.add(new Series(series.group(1), labels(Optional.ofNullable(series.group(2)).orElse("")), value));
            } else if (!line.startsWith("# HELP ")) {
                throw new AssertionError("no line of Prometheus' text format: " + line);
            }
        }
        return scrape;
    }

    private static Map<String, String> labels(String text) {
        var labels = new TreeMap<String, String>();
        Matcher label = LABEL.matcher(text);
        int end = 0;
        while (label.find() && label.start() == end) {
            labels.put(label.group(1), label.group(2));
            end = label.end();
        }
        if (end != text.length()) {
            throw new AssertionError("no labels: " + text);
        }
        return labels;
    }

    /** @param selector a name, with labels in braces that the series must at least have */
    List<Series> find(String selector) {
        int brace = selector.indexOf('{');
        String name = brace < 0 ? selector : selector.substring(0, brace);
        var labels = brace < 0 ? Map.<String, String>of() : labels(selector.substring(brace + 1, selector.length() - 1));
        return series.stream().filter(one -> one.name.equals(name) && one.labels.entrySet().containsAll(labels.entrySet())).toList();
    }

    /** The sum of all matching series; there must be one. */
    public double value(String selector) {
        List<Series> found = find(selector);
        if (found.isEmpty()) {
            throw new AssertionError("no series " + selector);
        }
        return found.stream().mapToDouble(Series::value).sum();
    }
}
