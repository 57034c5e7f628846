package io.tenon.transport.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SocketChoiceTest {

    @Test
    void onlyItsOwnFlagSharesThePort() {
        assertEquals(new SocketChoice(true), SocketChoice.of(Flags.parse(Map.of("socket-reuse-port", "true")).flags()));
        assertEquals(new SocketChoice(false), SocketChoice.of(Flags.parse(Map.of("socket-reuse-address", "true")).flags()));
    }
}
