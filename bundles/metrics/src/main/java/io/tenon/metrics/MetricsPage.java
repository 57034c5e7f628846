package io.tenon.metrics;

import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.MetricSink;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Metrics in Prometheus' text format, version 0.0.4: sorted by name, each with its help, its type and all its series. Refuses input that would
 * make the page unreadable with an {@link IllegalArgumentException}. Used by one thread.
 */
final class MetricsPage implements MetricSink {
    /** Limit of one source. */
    private static final int MOST_CHARS = 4 << 20;
    private static final Pattern NAME = Pattern.compile("[a-zA-Z_:][a-zA-Z0-9_:]*");
    private static final Pattern LABEL = Pattern.compile("[a-zA-Z_][a-zA-Z0-9_]*");

    private final Map<String, Metric> metrics = new TreeMap<>();
    /** A few names label most series. */
    private final Set<String> validLabels = new HashSet<>();
    private int chars;

    /** @param series their lines by their labels */
    private record Metric(String type, String help, Map<String, String> series) {
    }

    @Override
    public void counter(String name, String help, Number value, String... labels) {
        single(name, new Metric("counter", help, new LinkedHashMap<>()), value, labels);
    }

    @Override
    public void gauge(String name, String help, Number value, String... labels) {
        single(name, new Metric("gauge", help, new LinkedHashMap<>()), value, labels);
    }

    private void single(String name, Metric fresh, Number value, String... labels) {
        String pairs = pairs(labels);
        add(name, fresh, pairs, line(name, pairs, value));
    }

    @Override
    public void histogram(String name, String help, Histogram values, String... labels) {
        String pairs = pairs(labels);
        String before = pairs.isEmpty() ? "" : pairs + ",";
        StringBuilder lines = new StringBuilder();
        long upTo = 0;
        for (int bucket = 0; bucket < values.buckets(); bucket++) {
            upTo += values.count(bucket);
            lines.append(line(name + "_bucket", before + "le=\"" + GoNumberFormat.text(values.bound(bucket)) + '"', upTo));
        }
        upTo += values.count(values.buckets());
        lines.append(line(name + "_bucket", before + "le=\"+Inf\"", upTo));
        lines.append(line(name + "_sum", pairs, values.sum())).append(line(name + "_count", pairs, upTo));
        add(name, new Metric("histogram", help, new LinkedHashMap<>()), pairs, lines.toString());
    }

    private static String line(String name, String pairs, Number value) {
        return name + (pairs.isEmpty() ? "" : "{" + pairs + "}") + " " + GoNumberFormat.text(value.doubleValue()) + "\n";
    }

    private String pairs(String... labels) {
        if (labels.length % 2 != 0) {
            throw new IllegalArgumentException("a label without a value: " + labels[labels.length - 1]);
        }
        StringBuilder pairs = new StringBuilder();
        for (int i = 0; i < labels.length; i += 2) {
            if (!validLabels.contains(labels[i])) {
                require(LABEL, labels[i]);
                validLabels.add(labels[i]);
            }
            pairs.append(i == 0 ? "" : ",").append(labels[i]).append("=\"").append(escaped(labels[i + 1]).replace("\"", "\\\"")).append('"');
        }
        return pairs.toString();
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n");
    }

    private static void require(Pattern form, String name) {
        if (!form.matcher(name).matches()) {
            throw new IllegalArgumentException("not a name for Prometheus: " + name);
        }
    }

    /** Of two series with the same labels the first stays: a part and its successor may both be there for a moment. */
    private void add(String name, Metric fresh, String pairs, String lines) {
        Metric metric = metrics.get(name);
        if (metric == null) {
            require(NAME, name);
            metric = fresh;
            metrics.put(name, metric);
        } else if (!metric.type.equals(fresh.type)) {
            throw new IllegalArgumentException(name + " is a " + metric.type + " and a " + fresh.type);
        }
        chars += lines.length();
        if (chars > MOST_CHARS) {
            throw new IllegalArgumentException("more than " + MOST_CHARS + " characters");
        }
        metric.series.putIfAbsent(pairs, lines);
    }

    /** Adds all metrics of another page, or none if its types contradict those of this one. The other page is only read. */
    void addAll(MetricsPage other) {
        other.metrics.forEach((name, metric) -> {
            if (metrics.containsKey(name) && !metrics.get(name).type.equals(metric.type)) {
                throw new IllegalArgumentException(name + " is a " + metric.type + " here and a " + metrics.get(name).type + " elsewhere");
            }
        });
        other.metrics.forEach((name, metric) -> {
            Metric here = metrics.computeIfAbsent(name, _ -> new Metric(metric.type, metric.help, new LinkedHashMap<>()));
            metric.series.forEach(here.series::putIfAbsent);
        });
    }

    String text() {
        StringBuilder text = new StringBuilder();
        metrics.forEach((name, metric) -> {
            text.append("# HELP ").append(name).append(' ').append(escaped(metric.help)).append('\n');
            text.append("# TYPE ").append(name).append(' ').append(metric.type).append('\n');
            metric.series.values().forEach(text::append);
        });
        return text.toString();
    }

    /**
     * Numbers as Go's client writes them, so that the bounds of a histogram are the same label values: the shortest form, and {@code 1e+06} from a
     * million on.
     */
    static final class GoNumberFormat {
        private static final int PLAIN_BELOW = 1_000_000;
        private static final int LEAST_PLAIN_EXPONENT = -4;

        private GoNumberFormat() {
        }

        static String text(double value) {
            if (Double.isNaN(value)) {
                return "NaN";
            }
            if (Double.isInfinite(value)) {
                return value > 0 ? "+Inf" : "-Inf";
            }
            if (value == Math.rint(value) && Math.abs(value) < PLAIN_BELOW) {
                return Long.toString((long) value);
            }
            BigDecimal digits = BigDecimal.valueOf(value).stripTrailingZeros();
            int exponent = digits.precision() - digits.scale() - 1;
            if (exponent >= LEAST_PLAIN_EXPONENT && Math.abs(value) < PLAIN_BELOW) {
                return digits.toPlainString();
            }
            return digits.movePointLeft(exponent).toPlainString() + (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
        }
    }
}
