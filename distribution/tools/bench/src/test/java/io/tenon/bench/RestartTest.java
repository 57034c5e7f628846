package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.tenon.bench.RestartCommand.Cores;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestartTest {
    @Test
    void memberGetsTheFirstAllowedCore() {
        assertEquals(new Cores("0", "1"), Cores.of("0-1"));
        assertEquals(new Cores("2", "3,4,8"), Cores.of("2-4,8"));
        assertThrows(IllegalArgumentException.class, () -> Cores.of("5"));
    }

    @Test
    void requestCountsInTheWindowOfItsPlannedTime() {
        ControlPlaneTimes times = new ControlPlaneTimes();
        ControlPlaneTimes window = times.window(10, 20);
        Stream.of(9, 10, 19, 20).forEach(plannedNanos -> times.record(ControlPlaneTimes.Kind.GET, Status.OK, plannedNanos));
        assertEquals(2, window.requests().getTotalCount());
        assertEquals(4, times.requests().getTotalCount());
    }
}
