package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.testkit.FakeDnsServer;
import io.tenon.tls.DnsResolver.Target;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsResolverTest {
    private static final int PTR = 12;
    private static final int SRV = 33;
    private static final String SERVICE = "_peer._tcp.test";

    private static DnsResolver resolver(FakeDnsServer server) {
        return new DnsResolver("dns://127.0.0.1:" + server.port(), Duration.ofSeconds(30), 2);
    }

    private static byte[] record(String host, int port) {
        byte[] name = FakeDnsServer.name(host);
        return ByteBuffer.allocate(3 * Short.BYTES + name.length).putInt(0).putShort((short) port).put(name).array();
    }

    @Test
    void servicesComeInTheOrderOfTheAnswer() throws IOException {
        try (var server = new FakeDnsServer(SRV, _ -> List.of(record("b.test", 65_535), record("a.test", 7)))) {
            assertEquals(List.of(new Target("b.test", 65_535), new Target("a.test", 7)), resolver(server).services(SERVICE));
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.1.200, 200.1.0.127.in-addr.arpa", "::a1, 1.a.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.ip6.arpa"})
    void addressHasAllNamesOfItsPointers(String address, String reverseName) throws IOException {
        List<byte[]> names = List.of(FakeDnsServer.name("a.test"), FakeDnsServer.name("b.test"));
        try (var server = new FakeDnsServer(PTR, name -> name.equals(reverseName) ? names : List.of())) {
            assertEquals(List.of("a.test", "b.test"), resolver(server).names(InetAddress.ofLiteral(address)));
        }
    }

    @Test
    void silentServerIsAskedOnceForEachAttempt() throws IOException {
        try (var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            var resolver = new DnsResolver("dns://127.0.0.1:" + silent.getLocalPort(), Duration.ofMillis(60), 2);
            assertThrows(IOException.class, () -> resolver.services(SERVICE));
            var query = new DatagramPacket(new byte[512], 512);
            silent.setSoTimeout(100);
            silent.receive(query);
            silent.receive(query);
            assertThrows(SocketTimeoutException.class, () -> silent.receive(query));
        }
    }
}
