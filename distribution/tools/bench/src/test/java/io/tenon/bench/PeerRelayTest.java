package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.servers.ServerAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class PeerRelayTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final long MILLI_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ServerAddresses addresses = PeerRelay.newAddresses();

    @Test
    void bytesOfBothDirectionsAreCounted() throws IOException {
        try (ServerSocket member = new ServerSocket(addresses.peerPort(), 1, LOOPBACK);
                PeerRelay relay = new PeerRelay(Map.of(ProcessHandle.current().pid(), addresses));
                Socket peer = new Socket(LOOPBACK, addresses.advertisedPort());
                Socket accepted = member.accept()) {
            peer.getOutputStream().write(new byte[1_000]);
            assertEquals(1_000, accepted.getInputStream().readNBytes(1_000).length);
            accepted.getOutputStream().write(new byte[] {1, 2, 3});
            accepted.shutdownOutput();
            assertEquals("[1, 2, 3]", Arrays.toString(peer.getInputStream().readAllBytes()));
            assertEquals(1_003, relay.bytes());
        }
    }

    @Test
    void connectionOfAnotherProcessIsClosed() throws IOException {
        long noProcess = Integer.MAX_VALUE;
        try (ServerSocket member = new ServerSocket(addresses.peerPort(), 1, LOOPBACK);
                PeerRelay relay = new PeerRelay(Map.of(noProcess, addresses));
                Socket stranger = new Socket(LOOPBACK, addresses.advertisedPort());
                Socket accepted = member.accept()) {
            assertEquals(List.of(-1, -1), List.of(stranger.getInputStream().read(), accepted.getInputStream().read()));
            assertEquals(0, relay.bytes());
        }
    }

    @Test
    void bytesQueueOnALinkAndIdleTimeIsNotSaved() {
        PeerRelay.Link link = new PeerRelay.Link(0);
        assertEquals(100 * MILLI_NANOS, link.send(100, 1_000, 0));
        assertEquals(300 * MILLI_NANOS, link.send(200, 1_000, 50 * MILLI_NANOS));
        assertEquals(5_050 * MILLI_NANOS, link.send(100, 1_000, 5_000 * MILLI_NANOS));
    }
}
