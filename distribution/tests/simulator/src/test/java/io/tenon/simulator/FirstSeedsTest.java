package io.tenon.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.simulator.disk.EngineKind;
import io.tenon.testkit.TestEffort;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The sample of the simulator that every build runs. {@code -Dtenon.simulator.first=N} selects other seeds. */
class FirstSeedsTest {

    static long[] seeds() {
        long first = Long.getLong("tenon.simulator.first", 1);
        return LongStream.range(first, first + TestEffort.of(40, 1_000)).toArray();
    }

    @Test
    void firstSeedsViolateNoInvariant() {
        for (long seed : seeds()) {
            assertEquals(Optional.empty(), new ClusterSimulation(seed, EngineKind.STRICT, Optional.empty()).run().complaint());
        }
    }
}
