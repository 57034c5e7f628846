package io.tenon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.status.Problem;
import io.tenon.testkit.RecordedMetrics;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlotMetricsTest {

    @Test
    void everyKindOfProblemHasASeries() {
        List<Problem> problems = List.of(new Problem(Problem.Kind.ALARM, "NOSPACE", "full"), new Problem(Problem.Kind.ALARM, "CORRUPT", "wrong"));
        Map<String, Double> series = RecordedMetrics.of(sink -> SlotMetrics.problems(sink, problems));
        assertEquals(Problem.Kind.values().length, series.size());
        assertEquals(List.of(2.0, 0.0), List.of(series.get("tenon_problems[kind, alarm]"), series.get("tenon_problems[kind, backup_keys]")));
    }
}
