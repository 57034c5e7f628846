package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FigureTableTest {

    @Test
    void ratiosAreThoseOfSingleRounds() {
        FigureTable table = new FigureTable(List.of("a", "b"));
        double[][] rounds = {{1.5, 3}, {8, 2}, {4, 4}};
        for (double[] round : rounds) {
            table.add("b", new TreeMap<>(Map.of("failures", 0.0, "time", round[1])));
            table.add("a", new TreeMap<>(Map.of("failures", 0.0, "time", round[0])));
        }
        var printed = new ByteArrayOutputStream();
        table.print(new PrintStream(printed, true, StandardCharsets.UTF_8));
        assertEquals("""
                | | a | b | ratio |
                |---|---:|---:|---:|
                | failures | 0 (0 to 0) | 0 (0 to 0) |  |
                | time | 4.0 (1.5 to 8.0) | 3 (2 to 4) | 1.00 (0.50 to 4.00) |
                """, printed.toString(StandardCharsets.UTF_8));
    }

    @Test
    void roundWithMuchStolenTimeIsMarked() {
        HostTime before = HostTime.parse("cpu  100 0 100 100 0 0 0 50 0 0");
        FigureTable table = new FigureTable(List.of("a"));
        for (String line : List.of("cpu  150 0 110 130 0 0 0 60 40 0", "cpu  150 0 110 115 0 0 0 75 40 0")) {
            table.add("a", Map.of(HostTime.FIGURE, HostTime.parse(line).stolenPercentSince(before)));
        }
        var printed = new ByteArrayOutputStream();
        table.print(new PrintStream(printed, true, StandardCharsets.UTF_8));
        assertEquals(List.of("**Round 2 of a is distorted**: the host stole 25 % of the processor time."),
                printed.toString(StandardCharsets.UTF_8).lines().filter(line -> line.contains("distorted")).toList());
    }
}
