package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RunnerTest {
    private static final List<NamedCommand> SERVERS = List.of(NamedCommand.parse("a=none"), NamedCommand.parse("b=none"));

    private volatile HostTime host = HostTime.parse("cpu  100 0 100 100 0 0 0 50 0 0");
    private final Runner runner = new Runner(SERVERS, 2, () -> host);

    private String printed() {
        var bytes = new ByteArrayOutputStream();
        runner.print(new PrintStream(bytes, true, StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void roundsAlternateAndTheWarmUpIsDropped() throws Exception {
        List<String> order = new ArrayList<>();
        Runner.Step step = turn -> {
            order.add(turn.server().name());
            turn.record("place", order.size());
        };
        runner.warmGenerator(step);
        runner.rounds(step);
        assertEquals(List.of("b", "a", "b", "b", "a"), order);
        assertEquals("| place | 4 (2 to 5) | 4 (3 to 4) | 0.96 (0.67 to 1.25) |", printed().lines().toList().getLast());
    }

    @Test
    void rowsOfALabelStandTogether() throws Exception {
        ColumnTable table = ColumnTable.rowForEachServer("load", ColumnTable.SERVER).spread(1, "p99").max(0, "longest").sum("failed")
                .inOrder(List.of("none", "get", "put"));
        runner.rounds(turn -> Stream.of("put", "get").forEach(load -> turn.row(table, load, turn.round(), turn.round(), turn.round())));
        assertEquals("""
                | load | server | p99 | longest | failed |
                |---|---|---:|---:|---:|
                | get | a | 1.5 (1.0 to 2.0) | 2 | 3 |
                | get | b | 1.5 (1.0 to 2.0) | 2 | 3 |
                | put | a | 1.5 (1.0 to 2.0) | 2 | 3 |
                | put | b | 1.5 (1.0 to 2.0) | 2 | 3 |
                """, printed());
    }

    @Test
    void serversSideBySideHaveRatiosOfSingleRounds() throws Exception {
        ColumnTable table = ColumnTable.sideBySideWithRatios("load").median(0, "/s").median(2, "p99 ms");
        runner.rounds(turn -> turn.row(table, "put", turn.server().name().equals("a") ? 1_000 * turn.round() : 500, 3));
        assertEquals("""
                | load | a /s | p99 ms | b /s | p99 ms | ratio /s | ratio p99 |
                |---|---:|---:|---:|---:|---:|---:|
                | put | 1,500 | 3.00 | 500 | 3.00 | 3.00 (2.00 to 4.00) | 1.00 (1.00 to 1.00) |
                """, printed());
    }

    @Test
    void roundWithMuchStolenTimeIsMarked() throws Exception {
        runner.rounds(turn -> {
            turn.table("Warm", _ -> pass(100, turn.round() == 2 && turn.server().name().equals("a") ? 25 : 10));
            // The whole turn is below the limit, but the measured part of it is not.
            pass(900, 0);
        });
        assertTrue(printed().contains("**Warm**\n\n") && printed().contains("| " + HostTime.FIGURE + " | 18 (10 to 25) | 10 (10 to 10) |"), printed());
        assertEquals(List.of("**Round 2 of a is distorted**: the host stole 25 % of the processor time."),
                printed().lines().filter(line -> line.contains("distorted")).toList());
    }

    @Test
    void guestTimeIsNotCountedTwice() {
        assertEquals(25, HostTime.parse("cpu  150 0 110 115 0 0 0 75 40 0").stolenPercentSince(host));
    }

    private void pass(long ticks, long stolenTicks) {
        host = new HostTime(host.totalTicks() + ticks, host.stolenTicks() + stolenTicks);
    }

    @Test
    @Timeout(120)
    void turnsThatRunTogetherWaitForEachOther() {
        List<String> steps = new CopyOnWriteArrayList<>();
        runner.roundsTogether(turn -> {
            steps.add("before");
            turn.awaitOthers();
            steps.add("after");
        });
        assertEquals(List.of("before", "before", "after", "after", "before", "before", "after", "after"), steps);
    }

    @Test
    @Timeout(120)
    void failureEndsTheTurnThatWaitsForIt() {
        assertEquals("broken", assertThrows(IllegalStateException.class, () -> runner.roundsTogether(turn -> {
            if (turn.server().name().equals("b")) {
                throw new IOException("broken");
            }
            turn.awaitOthers();
        })).getMessage());
    }

    @Test
    void serversNeedDifferentNames() {
        assertThrows(IllegalArgumentException.class, () -> new Runner(List.of(SERVERS.getFirst(), SERVERS.getFirst()), 1, () -> host).close());
    }
}
