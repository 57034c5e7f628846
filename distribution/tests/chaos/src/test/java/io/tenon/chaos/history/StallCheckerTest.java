package io.tenon.chaos.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.chaos.history.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A stall of 15 s, from which the cluster recovers after 4 s; and every way in which it may fail to. */
class StallCheckerTest {
    private static final long LENGTH_SECONDS = 15;
    private static final long PAUSE_SECONDS = 4;
    private static final long BEGIN_SECONDS = 100;

    private final List<Operation> operations = new ArrayList<>();
    private final List<Long> renewals = new ArrayList<>();
    private OptionalLong successor = OptionalLong.of(at(PAUSE_SECONDS));
    private OptionalLong lost = OptionalLong.empty();

    StallCheckerTest() {
        LongStream.range(-5, LENGTH_SECONDS + 5).filter(second -> second < 0 || second > PAUSE_SECONDS).forEach(second -> {
            write(second, new Outcome.Done(second, Optional.empty()));
            renewals.add(at(second));
        });
    }

    private static long at(long second) {
        return TimeUnit.SECONDS.toNanos(BEGIN_SECONDS + second);
    }

    private void write(long second, Outcome outcome) {
        operations.add(new Operation("c", at(second), at(second) + 1_000, new ClientAction.Put("key", "v" + second), outcome));
    }

    private List<Kind> anomalies() {
        LeaseHistory lease = new LeaseHistory(1, "", TimeUnit.SECONDS.toNanos(6), at(-5), renewals, lost);
        LeaderStall stall = new LeaderStall("m1", at(0), at(LENGTH_SECONDS), successor, lease);
        RoundHistory roundHistory = new RoundHistory(1, Map.of(), 1, Map.of(), operations, List.of(), List.of(), List.of(), List.of(stall));
        return new StallChecker(roundHistory).check().stream().map(Anomaly::kind).toList();
    }

    private static boolean isIn(long nanos, long from, long to) {
        return nanos >= at(from) && nanos < at(to);
    }

    @Test
    void leadershipChangeDuringStallIsCorrect() {
        assertEquals(List.of(), anomalies());
    }

    @Test
    void writesBlockedDuringWholeStallAreFound() {
        operations.removeIf(write -> isIn(write.fromNanos(), 0, LENGTH_SECONDS));
        assertEquals(List.of(Kind.HELD_UP), anomalies());
    }

    @Test
    void writesBlockedDuringPartOfStallAreFound() {
        operations.removeIf(write -> isIn(write.fromNanos(), 6, LENGTH_SECONDS));
        assertEquals(List.of(Kind.HELD_UP), anomalies());
    }

    @Test
    void unansweredWritesDoNotCount() {
        operations.removeIf(write -> isIn(write.fromNanos(), 0, LENGTH_SECONDS));
        LongStream.range(0, LENGTH_SECONDS).forEach(second -> write(second, new Outcome.Unknown("no answer")));
        assertEquals(List.of(Kind.HELD_UP), anomalies());
    }

    @Test
    void writesBegunBeforeStallDoNotCount() {
        operations.removeIf(write -> isIn(write.fromNanos(), 0, LENGTH_SECONDS));
        LongStream.range(1, LENGTH_SECONDS).forEach(second -> operations.add(new Operation("c", at(-1), at(second), new ClientAction.Put("key", "o" + second),
                new Outcome.Done(second, Optional.empty()))));
        assertEquals(List.of(Kind.HELD_UP), anomalies());
    }

    @Test
    void missingLeadershipChangeIsFound() {
        successor = OptionalLong.empty();
        assertEquals(List.of(Kind.HELD_UP), anomalies());
    }

    @Test
    void lateLeadershipChangeIsFound() {
        successor = OptionalLong.of(at(10));
        assertEquals(List.of(Kind.HELD_UP), anomalies());
    }

    @Test
    void lossOfRenewedLeaseIsFound() {
        lost = OptionalLong.of(at(12));
        assertEquals(List.of(Kind.LOST_LEASE), anomalies());
    }

    @Test
    void missingRenewalsAreFound() {
        renewals.removeIf(renewal -> isIn(renewal, 0, LENGTH_SECONDS));
        assertEquals(List.of(Kind.HELD_UP), anomalies());
    }
}
