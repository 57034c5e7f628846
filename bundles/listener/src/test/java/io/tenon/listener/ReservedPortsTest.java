package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.port.ListenAddress;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients connect during a warm-up, before the ports serve. */
@Timeout(60)
class ReservedPortsTest {

    private static ClientPorts ports(SocketAddress address, KeptPorts sockets) {
        PortSettings usual = TestSettings.at(TestSettings.ANY_PORT, 1);
        var listen = new ListenAddress(address, ListenAddress.Encryption.CLEAR, ListenAddress.Services.ALL);
        return new ClientPorts(new PortSettings(List.of(listen), usual.limits(), 1, usual.negotiationTimeout(), usual.http()),
                new ClientPorts.Parts(new ServiceRegistry(), new HttpHandlers(usual.http()), sockets));
    }

    private static SocketAddress freePort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    }

    @Test
    void nextListenerServesTheConnectionsThatWait(@TempDir Path folder) throws Exception {
        for (SocketAddress address : List.of(freePort(), UnixDomainSocketAddress.of(folder.resolve("socket")))) {
            try (KeptPorts sockets = new KeptPorts(TestSettings.NEVER); ClientPorts next = ports(address, sockets)) {
                ClientPorts first = ports(address, sockets);
                first.reserve();
                try (SocketChannel client = SocketChannel.open(address)) {
                    client.write(Http2CodecUtil.connectionPrefaceBuf().nioBuffer());
                    first.leave();
                    next.open();
                    assertEquals(1, client.read(ByteBuffer.allocate(1)), address.toString());
                }
            }
        }
    }

    @Test
    void stopClosesPortsThatHaveNeverServed() throws Exception {
        SocketAddress address = freePort();
        try (KeptPorts sockets = new KeptPorts()) {
            ClientPorts ports = ports(address, sockets);
            ports.reserve();
            ports.drain(() -> false);
            // The system closes a socket when its selector has dropped it.
            Await.until("a refused connection", () -> {
                try (SocketChannel _ = SocketChannel.open(address)) {
                    return false;
                } catch (SocketException refused) {
                    return true;
                }
            });
        }
    }
}
