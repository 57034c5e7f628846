package io.tenon.chaos.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeltaDebuggingTest {
    private static final List<Integer> ALL = IntStream.rangeClosed(1, 100).boxed().toList();

    @Test
    void neededStepsKeepTheirOrder() throws InterruptedException {
        assertEquals(List.of(3, 50, 51, 100), ComparisonRun.ScriptShrinker.DeltaDebugging.of(ALL, rest -> rest.containsAll(Set.of(100, 51, 50, 3))));
    }

    @Test
    void oneOfSeveralEquivalentStepsRemains() throws InterruptedException {
        assertEquals(2, ComparisonRun.ScriptShrinker.DeltaDebugging.of(ALL, rest -> rest.contains(10) && (rest.contains(20) || rest.contains(30))).size());
    }

    @Test
    void emptyListIsNeverTried() throws InterruptedException {
        assertEquals(1, ComparisonRun.ScriptShrinker.DeltaDebugging.of(ALL, rest -> {
            assertTrue(!rest.isEmpty(), "nothing was tried");
            return true;
        }).size());
    }

    @Test
    void allStepsRemainIfAllAreNeeded() throws InterruptedException {
        assertEquals(ALL, ComparisonRun.ScriptShrinker.DeltaDebugging.of(ALL, rest -> rest.size() == ALL.size()));
    }
}
