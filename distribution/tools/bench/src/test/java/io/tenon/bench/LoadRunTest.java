package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.tenon.bench.LoadRun.RequestPacer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

class LoadRunTest {
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Runs requests that take a millisecond. */
    private static LoadResult run(String... words) throws Exception {
        LoadOptions options = CommandLine.populateCommand(new LoadOptions(), words);
        return new LoadRun(options, (client, done) -> RequestPacer.at(System.nanoTime() + ANSWER_NANOS, () -> done.accept(Status.OK))).go();
    }

    @Test
    void measurementGoesOnUntilTheFirstAnswer() throws Exception {
        LoadOptions options = CommandLine.populateCommand(new LoadOptions(), "--clients", "1", "--total", "1", "--warmup", "0", "--seconds", "1");
        Load slow = (client, done) -> RequestPacer.at(System.nanoTime() + TimeUnit.SECONDS.toNanos(2), () -> done.accept(Status.OK));
        assertEquals(1, new LoadRun(options, slow).go().requests());
    }

    @Test
    @Timeout(60)
    void totalCountsMeasuredRequests() throws Exception {
        LoadResult result = run("--clients", "4", "--total", "100", "--warmup", "1", "--seconds", "3600");
        assertEquals(100.0, (double) result.requests(), 4.0);
    }
}
