package io.tenon.warm.up;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.warm.up.WarmUpRules.End;
import io.tenon.warm.up.WarmUpRules.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarmUpRulesTest {
    private static final long STEP_NANOS = 100_000_000;

    private final WarmUpRules rules = new WarmUpRules(new Sample(0, 0, 0, 0, 0), Duration.ofSeconds(10));
    private Sample last = new Sample(0, 0, 0, 0, 0);

    /** Takes samples with these increases, ten in a second, and returns the end and the number of its sample. */
    private String run(int samples, long entries, long answers, int compilerPercent) {
        for (int sample = 0; sample < samples; sample++) {
            last = new Sample(last.nowNanos() + STEP_NANOS, last.commitIndex() + entries, last.answers() + answers, 0,
                    last.compilerNanos() + STEP_NANOS * compilerPercent / 100);
            Optional<End> end = rules.next(last);
            if (end.isPresent()) {
                return end.get() + " at " + last.nowNanos() / STEP_NANOS;
            }
        }
        return "goes on";
    }

    @Test
    void endsWhenTheCompilerBecomesIdle() {
        assertEquals("goes on", run(40, 10, 125, 90));
        assertEquals("COMPILED at 42", run(40, 10, 125, 20));
    }

    @Test
    void idleCompilerCountsOnlyAfterEnoughCalls() {
        assertEquals("COMPILED at 30", run(100, 10, 50, 0));
    }

    @Test
    void endedCompilerThreadIsNoEvidence() {
        run(20, 10, 250, 90);
        assertEquals("goes on", run(1, 10, 250, -500));
    }

    @Test
    void endsWhenTheClusterStopsWriting() {
        run(20, 10, 50, 90);
        assertEquals("IDLE at 30", run(100, 0, 50, 90));
    }

    @Test
    void endsAtItsTimeout() {
        assertEquals("TIMEOUT at 100", run(200, 10, 50, 90));
    }

    @Test
    void endsWhenItsCallsAreRefused() {
        assertEquals(Optional.of(End.REFUSED), rules.next(new Sample(STEP_NANOS, 10, 0, 250, 0)));
    }

    @Test
    void compilerTimeIsRunningAndWaitingOfTheFirstCompiler(@TempDir Path threads) throws IOException {
        Map<String, String> names = Map.of("1", "C1 CompilerThre", "2", "C2 CompilerThre", "3", "C1 CompilerThre");
        for (Map.Entry<String, String> thread : names.entrySet()) {
            Path folder = Files.createDirectory(threads.resolve(thread.getKey()));
            Files.writeString(folder.resolve("comm"), thread.getValue() + "\n");
            Files.writeString(folder.resolve("schedstat"), "100 20 3\n");
        }
        Files.createDirectory(threads.resolve("ended"));
        assertEquals(240, CompilerTime.busyNanos(threads));
        assertEquals(0, CompilerTime.busyNanos(threads.resolve("missing")));
    }
}
