package io.tenon.chaos.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.history.Anomaly;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SoakPageTest {
    private static SoakPage heapOf(IntToDoubleFunction mib) {
        SoakPage page = new SoakPage();
        IntStream.range(0, 120).forEach(minute -> page.add(Quantity.HEAP, "m1", minute, mib.applyAsDouble(minute)));
        return page;
    }

    @Test
    void slowLeakIsFoundBelowHighPeaks() {
        assertEquals(1, heapOf(minute -> 50 + 0.2 * minute + (minute % 3 == 0 ? 200 : 0)).growthOf("m1", 0).size());
    }

    @Test
    void warmUpSawtoothAndOneStepAreNoGrowth() {
        assertEquals(List.of(), heapOf(minute -> 5.0 * Math.min(minute, 30)).growthOf("m1", 0));
        assertEquals(List.of(), heapOf(minute -> 20.0 * (minute % 7)).growthOf("m1", 0));
        assertEquals(List.of(), heapOf(minute -> minute < 70 ? 50 : 90).growthOf("m1", 0));
    }

    @Test
    void updatesAllowLimitedGrowthOfLocksAndNoneOfTheHeap() {
        SoakPage page = new SoakPage();
        IntStream.range(0, 120).forEach(minute -> page.add(Quantity.LOCKS, "m2", minute, 0.05 * minute));
        assertEquals(List.of(), page.growthOf("m2", 200));
        assertEquals(1, page.growthOf("m2", 20).size());
        assertEquals(1, heapOf(minute -> 0.2 * minute).growthOf("m1", 2000).size());
    }

    @Test
    void textOfAnAnomalyStaysText() {
        String html = heapOf(_ -> 0).html("failed", List.of(new Anomaly(Anomaly.Kind.STUCK, "<script>")), Map.of());
        assertTrue(html.contains("&lt;script&gt;") && !html.contains("NaN"), html);
    }
}
