package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.FreePorts;
import io.tenon.testkit.LoopbackNames;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostDialerTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final InetAddress SECOND = InetAddress.ofLiteral("127.0.0.1");

    private final int port = FreePorts.next();

    @Test
    void secondAddressServesIfTheFirstRefuses() throws IOException {
        try (var _ = new ServerSocket(port, 5, SECOND); var dialer = new HostDialer()) {
            assertEquals(SECOND, dialer.connect(LoopbackNames.TWO, port, NEVER).getInetAddress());
        }
    }

    @Test
    void silentAddressIsOvertakenAndItsSocketClosed() throws IOException {
        List<Socket> sockets = new CopyOnWriteArrayList<>();
        HostDialer.SocketSource recorded = () -> {
            sockets.add(new Socket());
            return sockets.getLast();
        };
        try (var _ = new ServerSocket(port, 5, SECOND); var _ = new LoopbackNames.SilentPort(port); var dialer = new HostDialer(recorded)) {
            assertEquals(SECOND, dialer.connect(LoopbackNames.TWO, port, NEVER).getInetAddress());
            assertEquals(List.of(true, false), sockets.stream().map(Socket::isClosed).toList());
        }
    }

    @Test
    void addressThatHasWonIsLeftWhenItFails() throws IOException {
        try (var _ = new ServerSocket(port, 5, SECOND)) {
            assertEquals(SECOND, HostDialer.reachable(LoopbackNames.TWO, port, NEVER).getAddress());
        }
        try (var _ = new ServerSocket(port, 5, LoopbackNames.FIRST)) {
            assertEquals(LoopbackNames.FIRST, HostDialer.reachable(LoopbackNames.TWO, port, NEVER).getAddress());
        }
    }

    @Test
    void failureNamesEachAddress() {
        String message = assertThrows(ConnectException.class, () -> new HostDialer().connect(LoopbackNames.TWO, port, NEVER)).getMessage();
        assertTrue(message.matches("dial tcp 127.0.0.1:" + port + ": .+; dial tcp 127.0.0.2:" + port + ": .+"), message);
    }

    @Test
    void unknownHostIsNamed() {
        assertEquals("lookup unknown.test: no such host",
                assertThrows(UnknownHostException.class, () -> new HostDialer().connect(LoopbackNames.UNKNOWN, port, NEVER)).getMessage());
    }

    @Test
    void closeAbortsAnAttempt() throws Exception {
        var begun = new CountDownLatch(2);
        var dialer = new HostDialer(() -> {
            begun.countDown();
            return new Socket();
        });
        try (var _ = new LoopbackNames.SilentPort(port)) {
            var connecting = new FutureTask<>(() -> dialer.connect(LoopbackNames.TWO, port, NEVER));
            Thread.startVirtualThread(connecting);
            begun.await();
            dialer.close();
            assertInstanceOf(IOException.class, assertThrows(ExecutionException.class, connecting::get).getCause());
        }
    }
}
