package io.tenon.cli.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CompatRestartTest {
    private final AtomicInteger stops = new AtomicInteger();

    @Test
    void repeatedRequestStopsTheNodeOnce() {
        CompatRestart restart = new CompatRestart(Optional.empty(), version -> Optional.empty());
        restart.request("3.6.0", Optional::empty, stops::incrementAndGet);
        restart.request("3.6.0", Optional::empty, stops::incrementAndGet);
        assertEquals(1, stops.get());
    }

    @Test
    void nodeThatCouldNotStartAgainServesOn() {
        CompatRestart restart = new CompatRestart(Optional.empty(), version -> Optional.of("no such file"));
        restart.request("3.6.0", Optional::empty, stops::incrementAndGet);
        assertEquals(0, stops.get());
        assertEquals(Optional.of("it cannot safely restart itself (no such file); check that and restart it"), restart.obstacle());
    }
}
