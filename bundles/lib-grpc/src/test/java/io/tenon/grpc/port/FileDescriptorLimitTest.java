package io.tenon.grpc.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class FileDescriptorLimitTest {

    private static List<Integer> connections(int limit) {
        var files = new FileDescriptorLimit(limit);
        return List.of(files.forClients(80), files.forPeers(), files.forProbes());
    }

    @Test
    void clientsGetDescriptorsBeyondTheReserves() {
        assertEquals(List.of(1024 - 80 - 150 - 64 - 32, 64, 32), connections(1024));
        assertEquals(List.of(65_536 - 80 - 512 - 4096 - 1024, 4096, 1024), connections(65_536));
        assertEquals(List.of(256 - 80 - 75 - 32 - 16, 32, 16), connections(256));
        assertEquals(List.of(1, 10, 5), connections(80));
    }

    @Test
    void limitIsReadFromTheSystem() {
        int clients = FileDescriptorLimit.ofProcess().forClients();
        assertTrue(clients > 0 && clients < Integer.MAX_VALUE, () -> "clients may have " + clients);
    }
}
