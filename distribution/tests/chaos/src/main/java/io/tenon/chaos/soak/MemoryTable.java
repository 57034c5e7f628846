package io.tenon.chaos.soak;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The measurements of one member over a series of updates. Unlike the soak test, it allows no growth for each update. One thread. */
final class MemoryTable {
    /** Two for each quarter of the run. */
    static final int MIN_MEASUREMENTS = 8;

    /** The load is light and has no faults, so this is far below the soak test's tolerance. Free memory that malloc cannot return shows only in this sum. */
    private static final double NATIVE_TOLERANCE_MIB = 8;
    private static final List<Column> COLUMNS = List.of(new Column("resident", Quantity.RESIDENT), new Column("private", Quantity.PRIVATE),
            new Column("non-heap", Quantity.NATIVE_MEMORY), new Column("heap", Quantity.HEAP), new Column("metaspace", Quantity.METASPACE),
            new Column("code", Quantity.CODE_CACHE), new Column("classes", Quantity.LOADED_CLASSES), new Column("loaders", Quantity.CLASS_LOADERS),
            new Column("threads", Quantity.THREADS), new Column("files", Quantity.DESCRIPTORS), new Column("malloc", Quantity.JVM_MALLOC),
            new Column("locks", Quantity.LOCKS), new Column("libraries", Quantity.LIBRARIES), new Column("free", Quantity.MALLOC_FREE),
            new Column("felix", Quantity.FRAMEWORK_CACHE), new Column("jars", Quantity.KEPT_JARS));

    /** By the number of updates before them. */
    private final NavigableMap<Integer, Map<Quantity, Double>> rows = new TreeMap<>();

    private record Column(String heading, Quantity quantity) {
    }

    /** The meaning of each column, and then the line of their headings. */
    static String heading() {
        return COLUMNS.stream().map(column -> format("%10s  %s%n", column.heading, column.quantity.title())).collect(Collectors.joining())
                + line(Stream.concat(Stream.of("updates", "seconds"), COLUMNS.stream().map(Column::heading)));
    }

    /** Returns the new line of the table. */
    String add(int updates, Duration elapsed, Map<Quantity, Double> measured) {
        rows.put(updates, measured);
        return line(Stream.concat(Stream.of(Integer.toString(updates), Long.toString(elapsed.toSeconds())),
                COLUMNS.stream().map(column -> measured.containsKey(column.quantity) ? format("%.1f", measured.get(column.quantity)) : "-")));
    }

    /** One line for each quantity, with its change from the second quarter to the last one. */
    List<String> slopes() {
        return quantities().map(quantity -> {
            double[] levels = Quantity.levels(values(quantity));
            return format("%+10.1f for 1,000 updates: %s", (levels[2] - levels[0]) / (rows.lastKey() / 2.0) * 1_000, quantity.title());
        }).toList();
    }

    /** Describes each quantity that does not level off. The log and the backup's buffer on the disk follow the load, and not the updates. */
    List<String> growth() {
        return quantities().filter(quantity -> quantity != Quantity.DISK).flatMap(quantity -> (quantity == Quantity.NATIVE_MEMORY
                ? quantity.growthBeyond(values(quantity), NATIVE_TOLERANCE_MIB) : quantity.growth(values(quantity), 0)).stream()).toList();
    }

    private Stream<Quantity> quantities() {
        return rows.lastEntry().getValue().keySet().stream().sorted();
    }

    private List<Double> values(Quantity quantity) {
        return rows.values().stream().map(row -> row.get(quantity)).toList();
    }

    private static String line(Stream<String> cells) {
        return cells.map(cell -> format("%10s", cell)).collect(Collectors.joining());
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
