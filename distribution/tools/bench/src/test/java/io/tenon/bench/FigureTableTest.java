package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FigureTableTest {

    @Test
    void ratiosAreThoseOfSingleRounds() {
        FigureTable table = new FigureTable(List.of("a", "b"));
        double[][] rounds = {{1.5, 3}, {8, 2}, {4, 4}};
        for (double[] round : rounds) {
            for (int at : List.of(1, 0)) {
                table.add(List.of("a", "b").get(at), "failures", 0);
                table.add(List.of("a", "b").get(at), "time", round[at]);
            }
        }
        assertEquals("""
                | | a | b | ratio |
                |---|---:|---:|---:|
                | failures | 0 (0 to 0) | 0 (0 to 0) |  |
                | time | 4.0 (1.5 to 8.0) | 3 (2 to 4) | 1.00 (0.50 to 4.00) |
                """, table.text());
    }

    @Test
    void eachBaselineHasARatio() {
        FigureTable table = new FigureTable(List.of("a", "b", "c"));
        Map.of("a", 6, "b", 2, "c", 12).forEach((server, time) -> table.add(server, "time", time));
        table.add("c", "pauses", 1);
        assertEquals("""
                | | a | b | c | ratio to b | ratio to c |
                |---|---:|---:|---:|---:|---:|
                | time | 6 | 2 | 12 | 3.00 | 0.50 |
                | pauses |  |  | 1 |  |  |
                """, table.text());
    }
}
