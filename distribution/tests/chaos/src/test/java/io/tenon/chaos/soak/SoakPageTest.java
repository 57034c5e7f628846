package io.tenon.chaos.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.history.Anomaly;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SoakPageTest {
    /** This list and the next two are those of a real run. */
    private static final List<Integer> UPDATE_MINUTES = List.of(4, 23, 31, 50, 60, 78, 87, 102);
    private static final List<Double> CLASSES_MIB = List.of(131.0, 137.5, 138.0, 138.4, 139.3, 141.5, 140.2, 140.8);
    private static final List<Double> LOADED_CLASSES = List.of(20_852.0, 21_770.0, 21_805.0, 21_627.0, 21_741.0, 22_210.0, 21_871.0, 21_924.0);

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

    /** The quantity has these values after the series of updates. Between them, it rises by the height. */
    private static SoakPage sawtoothOf(Quantity quantity, List<Double> afterUpdates, double height, double leakPerHour) {
        SoakPage page = new SoakPage();
        double level = afterUpdates.getFirst();
        for (int minute = 0; minute < 120; minute++) {
            int series = UPDATE_MINUTES.subList(0, afterUpdates.size()).indexOf(minute);
            if (series >= 0) {
                level = afterUpdates.get(series);
                page.markUpdated("m2", minute);
            }
            int since = minute - lastUpdateMinute(minute);
            page.add(quantity, "m2", minute, level + height * Math.min(1, since / 8.0) + leakPerHour * minute / 60);
        }
        return page;
    }

    private static int lastUpdateMinute(int minute) {
        return UPDATE_MINUTES.stream().filter(update -> update <= minute).reduce(0, Math::max);
    }

    @Test
    void classesAreComparedAfterEachSeriesOfUpdates() {
        assertEquals(List.of(), sawtoothOf(Quantity.CLASSES, CLASSES_MIB, 7, 0).growthOf("m2", 200));
        assertEquals(List.of(), sawtoothOf(Quantity.LOADED_CLASSES, LOADED_CLASSES, 1_700, 0).growthOf("m2", 200));
    }

    @Test
    void leakOfClassesIsFoundAfterSeriesOfUpdates() {
        List<Double> flat = Collections.nCopies(UPDATE_MINUTES.size(), 0.0);
        assertEquals(1, sawtoothOf(Quantity.CLASSES, flat, 7, 3.2).growthOf("m2", 200).size());
        assertEquals(1, sawtoothOf(Quantity.LOADED_CLASSES, flat, 1_700, 520).growthOf("m2", 200).size());
    }

    @Test
    void levelsJudgeOtherQuantitiesAndRunsWithFewUpdates() {
        assertTrue(sawtoothOf(Quantity.DIRECT_BUFFERS, CLASSES_MIB, 7, 4).growthOf("m2", 200).getFirst().contains("last three quarters"));
        assertTrue(sawtoothOf(Quantity.CLASSES, CLASSES_MIB.subList(0, 7), 7, 4).growthOf("m2", 200).getFirst().contains("last three quarters"));
    }

    @Test
    void textOfAnAnomalyStaysText() {
        String html = heapOf(_ -> 0).html("failed", List.of(new Anomaly(Anomaly.Kind.STUCK, "<script>")), Map.of());
        assertTrue(html.contains("&lt;script&gt;") && !html.contains("NaN"), html);
    }
}
