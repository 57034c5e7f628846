package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ListenAddress;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ports that one listener leaves and the next one serves. */
@Timeout(60)
class ListenerReplacementTest {
    private static final PortSettings SETTINGS = TestSettings.at(TestSettings.ANY_PORT, 2);

    private final KeptPorts sockets = new KeptPorts(TestSettings.NEVER);
    private final AtomicLong nowNanos = new AtomicLong();
    /** Calls are answered once this is complete. */
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private final CompletableFuture<Void> arrived = new CompletableFuture<>();
    private final BindableService service = BytesServiceClient.service(() -> {
        if (!gate.isDone()) {
            arrived.complete(null);
        }
        return gate;
    });
    private ClientPorts ports;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws ClientPortException {
        ports = serve();
        channel = NettyChannelBuilder.forAddress(ports.addresses().getFirst()).usePlaintext().build();
    }

    private ClientPorts serve() throws ClientPortException {
        var opened = new ClientPorts(SETTINGS, TestSettings.parts(new HttpHandlers(SETTINGS.http()), sockets, TestSettings.timing(nowNanos::get)));
        opened.addService(service);
        opened.open();
        return opened;
    }

    @AfterEach
    @Timeout(60)
    void close() throws Exception {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        ports.close();
        sockets.close();
    }

    private CompletableFuture<byte[]> echo(byte value) {
        return CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {value}), Thread::startVirtualThread);
    }

    @Test
    void callWithoutListenerWaitsForNextListener() throws Exception {
        assertArrayEquals(new byte[] {1}, echo((byte) 1).get(30, TimeUnit.SECONDS));
        InetSocketAddress address = ports.addresses().getFirst();
        ports.leave();
        var call = echo((byte) 2);
        assertThrows(TimeoutException.class, () -> call.get(100, TimeUnit.MILLISECONDS));
        ports = serve();
        assertEquals(address, ports.addresses().getFirst());
        assertArrayEquals(new byte[] {2}, call.get(30, TimeUnit.SECONDS));
    }

    @Test
    void leavingEndsStreamsAndCompletesUnaryCalls() throws Exception {
        var answered = new CompletableFuture<Void>();
        var stream = BytesServiceClient.openStream(channel, answered);
        answered.get(30, TimeUnit.SECONDS);
        gate = new CompletableFuture<>();
        var call = echo((byte) 7);
        arrived.get(30, TimeUnit.SECONDS);
        var leaving = CompletableFuture.runAsync(ports::leave, Thread::startVirtualThread);
        Status status = stream.get(30, TimeUnit.SECONDS);
        assertEquals("UNAVAILABLE: etcdserver: server stopped", status.getCode() + ": " + status.getDescription());
        // As on a slow disk: longer than the second that connections get to end.
        for (int second = 0; second < 3; second++) {
            nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            assertThrows(TimeoutException.class, () -> call.get(100, TimeUnit.MILLISECONDS));
        }
        gate.complete(null);
        assertArrayEquals(new byte[] {7}, call.get(30, TimeUnit.SECONDS));
        leaving.get(30, TimeUnit.SECONDS);
    }

    @Test
    void noCallFailsDuringListenerReplacement() throws Exception {
        var over = new AtomicBoolean();
        var answered = new AtomicInteger();
        var calling = CompletableFuture.runAsync(() -> {
            while (!over.get()) {
                byte[] request = {(byte) answered.get()};
                assertArrayEquals(request, BytesServiceClient.echo(channel, request));
                if (answered.incrementAndGet() % 7 == 0) {
                    channel.enterIdle();
                }
            }
        }, Thread::startVirtualThread);
        for (int round = 0; round < 20; round++) {
            int enough = answered.get() + 5;
            while (answered.get() < enough && !calling.isDone()) {
                Thread.onSpinWait();
            }
            ports.leave();
            ports = serve();
        }
        over.set(true);
        calling.get(30, TimeUnit.SECONDS);
    }

    @Test
    void socketFileKeepsItsMode(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("clients");
        var atFile = TestSettings.at(UnixDomainSocketAddress.of(file), 1);
        System.setProperty("tenon.umask", "022");
        try {
            for (String mode : List.of("rwxr-xr-x", "rwxrwx---")) {
                var next = new ClientPorts(atFile, new ClientPorts.Parts(new ServiceRegistry(), new HttpHandlers(atFile.http()), sockets));
                next.open();
                assertEquals(mode, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxrwx---"));
                next.leave();
            }
        } finally {
            System.clearProperty("tenon.umask");
        }
    }

    @Test
    void sharedAddressCanBeOpenedTwice() throws Exception {
        try (var one = new KeptPorts(); var other = new KeptPorts()) {
            one.share();
            SocketAddress address = one.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).address();
            assertThrows(IOException.class, () -> other.open(address));
            other.share();
            assertEquals(address, other.open(address).address());
        }
    }

    @Test
    void unservedPortClosesAfterTimeout() throws Exception {
        try (var impatient = new KeptPorts(Duration.ofMillis(50))) {
            var left = new ClientPorts(SETTINGS, new ClientPorts.Parts(new ServiceRegistry(), new HttpHandlers(SETTINGS.http()), impatient));
            left.open();
            InetSocketAddress address = left.addresses().getFirst();
            left.leave();
            for (int looks = 0; isOpen(address); looks++) {
                assertTrue(looks < 6000, "the port is still open");
                TimeUnit.MILLISECONDS.sleep(5);
            }
            var next = new ClientPorts(SETTINGS, new ClientPorts.Parts(new ServiceRegistry(), new HttpHandlers(SETTINGS.http()), impatient));
            next.open();
            assertTrue(isOpen(next.addresses().getFirst()));
            next.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 100", "100, 2"})
    void connectionsBeyondTheLimitWait(int byFiles, int byMemory) throws Exception {
        try (var small = new KeptPorts(KeptPorts.LONGEST_REST, () -> byFiles);
                var full = new ClientPorts(SETTINGS, new ClientPorts.Parts(new ServiceRegistry(), new HttpHandlers(SETTINGS.http()), small))) {
            small.limitByMemory(byMemory);
            full.addService(service);
            full.open();
            List<ManagedChannel> channels = Stream.generate(() -> NettyChannelBuilder.forAddress(full.addresses().getFirst()).usePlaintext().build())
                    .limit(3).toList();
            BytesServiceClient.echo(channels.get(0), new byte[] {0});
            BytesServiceClient.echo(channels.get(1), new byte[] {1});
            var waiting = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channels.get(2), new byte[] {2}), Thread::startVirtualThread);
            for (int call = 0; call < 200; call++) {
                BytesServiceClient.echo(channels.get(1), new byte[] {1});
            }
            assertFalse(waiting.isDone(), "a third connection is served");
            channels.get(0).shutdownNow();
            assertArrayEquals(new byte[] {2}, waiting.get(30, TimeUnit.SECONDS));
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    @Test
    void leakedConnectionsDoNotSilenceProbes() throws Exception {
        var probes = new InetSocketAddress(TestSettings.ANY_PORT.getAddress(), FreePorts.next());
        var settings = new PortSettings(List.of(SETTINGS.listen().getFirst(),
                new ListenAddress(probes, ListenAddress.Encryption.CLEAR, ListenAddress.Services.PROBES)), TestSettings.LIMITS, 2, TestSettings.NEVER,
                TestSettings.HTTP);
        try (var small = new KeptPorts(KeptPorts.LONGEST_REST, () -> 1, () -> 3);
                var full = new ClientPorts(settings, new ClientPorts.Parts(new ServiceRegistry(), new HttpHandlers(settings.http()), small))) {
            full.open();
            try (Socket _ = ask(full.addresses().getFirst()); Socket silent = new Socket(probes.getAddress(), probes.getPort());
                    Socket _ = ask(probes); Socket _ = ask(probes); Socket _ = ask(probes)) {
                silent.setSoTimeout(30_000);
                assertEquals(-1, silent.getInputStream().read());
            }
        }
    }

    /** Returns the connection when its answer has begun. */
    private static Socket ask(InetSocketAddress address) throws IOException {
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertEquals('H', socket.getInputStream().read());
        return socket;
    }

    private static boolean isOpen(InetSocketAddress address) {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }
}
