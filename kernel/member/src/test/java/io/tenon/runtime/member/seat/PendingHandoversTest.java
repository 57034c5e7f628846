package io.tenon.runtime.member.seat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.seat.MachineSeat.PendingHandovers;
import io.tenon.spi.state.Handover;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PendingHandoversTest {
    private static final LogMark HUNDRED = new LogMark(3, 100);

    private final PendingHandovers states = new PendingHandovers();
    private final Handover handover = new Handover("mvcc", 1, "index");

    @Test
    void stateIsTakenOnceAtItsLogPosition() {
        states.park("mvcc", 30, handover, HUNDRED);
        assertTrue(states.has("mvcc"));
        assertEquals(Optional.of(handover), states.take("mvcc", HUNDRED));
        assertEquals(Optional.empty(), states.take("mvcc", HUNDRED));
        assertFalse(states.has("mvcc"));
    }

    @Test
    void stateOfOtherLogPositionIsDropped() {
        states.park("mvcc", 30, handover, HUNDRED);
        assertEquals(Optional.empty(), states.take("mvcc", new LogMark(3, 200)));
        assertEquals(Optional.empty(), states.take("mvcc", HUNDRED));
    }
}
