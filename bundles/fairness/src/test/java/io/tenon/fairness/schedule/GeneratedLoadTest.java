package io.tenon.fairness.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.fairness.schedule.GeneratedLoad.Result;
import io.tenon.fairness.schedule.SimulatedLoad.Queues;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The bounds of docs/load.md. Each load runs with and without the fair queues. All times are virtual. */
@Tag("full")
class GeneratedLoadTest {
    private static final double MIN_THROUGHPUT = 0.4;
    private static final double MAX_SLOWDOWN = 6;
    private static final double MIN_USUAL_MILLIS = 10;
    /** The probes may cost the rest of the throughput, whether or not the window helps. */
    private static final double UNTHROTTLED = 0.8;

    static Stream<GeneratedLoad> loads() {
        LongStream seeds = Boolean.getBoolean("tenon.test.long") ? LongStream.range(0, 120) : LongStream.of(4, 5, 21, 24, 28, 29, 35, 36, 77, 95, 107);
        return seeds.mapToObj(GeneratedLoad::of);
    }

    @ParameterizedTest
    @MethodSource("loads")
    void bothFlowsKeepTheirBounds(GeneratedLoad load) {
        Result fair = load.run(Queues.FAIR);
        Result firstCome = load.run(Queues.FIRST_COME);
        assertEquals(0, fair.busy().refused + fair.light().refused);

        double throughput = (double) fair.busy().servedBytes / firstCome.busy().servedBytes;
        assertTrue(throughput >= MIN_THROUGHPUT, "the busy flow keeps " + throughput);
        double gain = firstCome.light().meanMillis() / fair.light().meanMillis();
        assertTrue(throughput >= UNTHROTTLED || throughput * gain >= UNTHROTTLED, "the busy flow keeps " + throughput + ", for a gain of " + gain);

        Result usual = load.withoutFlood().run(Queues.FIRST_COME);
        double usualMillis = Math.max(usual.light().p99Millis(), load.busy().lane() == Lane.WRITE ? usual.busy().p99Millis() : 0);
        assertTrue(fair.light().p99Millis() <= MAX_SLOWDOWN * Math.max(usualMillis, MIN_USUAL_MILLIS),
                "the light flow has a p99 of " + fair.light().p99Millis() + " ms, where " + usualMillis + " is usual");
    }
}
