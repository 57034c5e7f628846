package io.tenon.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerTimeoutsTest {

    @Test
    void timeoutsLastAtLeastFiveSeconds() {
        var flags = Flags.parse(Map.of("raft-read-timeout", "7s", "raft-write-timeout", "1s")).flags();
        assertEquals(new PeerTimeouts(Duration.ofSeconds(7), Duration.ofSeconds(5)), PeerTimeouts.of(flags));
    }
}
