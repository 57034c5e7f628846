package io.tenon.transport.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WarningPaceTest {
    private static final long LATER_NANOS = WarningPace.INTERVAL.toNanos();

    private final WarningPace pace = new WarningPace();

    @Test
    void eachCauseIsRepeatedOnceInAnInterval() {
        assertEquals(OptionalLong.of(0), pace.pass("a", 0));
        assertEquals(OptionalLong.of(0), pace.pass("b", 1));
        assertEquals(OptionalLong.empty(), pace.pass("a", LATER_NANOS - 1));
        assertEquals(OptionalLong.of(1), pace.pass("a", LATER_NANOS));
    }

    @Test
    void causesAreLimitedInEachInterval() {
        assertEquals(WarningPace.MAX_CAUSES, IntStream.range(0, 1000).filter(cause -> pace.pass("cause " + cause, 0).isPresent()).count());
        assertEquals(OptionalLong.of(0), pace.pass("new", LATER_NANOS));
    }
}
