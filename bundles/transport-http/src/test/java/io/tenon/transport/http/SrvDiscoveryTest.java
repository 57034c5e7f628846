package io.tenon.transport.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.testkit.FakeDnsServer;
import io.tenon.tls.DnsResolver;
import io.tenon.tls.DnsResolver.Target;
import io.tenon.transport.http.client.SrvDiscovery;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Members from SRV records of a DNS server on this machine. */
final class SrvDiscoveryTest {
    private static final int SRV = 33;
    private static final UnaryOperator<String> HOSTS = host -> Map.of("a.example.com", "10.0.0.1", "b.example.com", "10.0.0.2",
            "b_2.example.com", "10.0.0.2").getOrDefault(host, host);

    private static NodeConfig config(Map<String, String> more) {
        Map<String, String> flags = new HashMap<>(Map.of("name", "me", "discovery-srv", "example.com", "initial-advertise-peer-urls",
                "http://10.0.0.2:2380", "listen-peer-urls", "http://10.0.0.2:2380"));
        flags.putAll(more);
        return Flags.parse(flags);
    }

    private static Map<String, List<URI>> discover(Map<String, List<Target>> records, NodeConfig config) throws Exception {
        try (var dns = new FakeDnsServer(SRV, name -> records.getOrDefault(name, List.of()).stream().map(SrvDiscoveryTest::data).toList())) {
            NodeConfig discovered = new SrvDiscovery(new DnsResolver("dns://127.0.0.1:" + dns.port(), Duration.ofSeconds(30), 4), HOSTS).discover(config);
            assertFalse(SrvDiscovery.isAskedFor(discovered));
            return discovered.bootstrap().initialCluster();
        }
    }

    /** Priority, weight, port and host. */
    private static byte[] data(Target target) {
        byte[] host = FakeDnsServer.name(target.host());
        return ByteBuffer.allocate(3 * Short.BYTES + host.length).putInt(0).putShort((short) target.port()).put(host).array();
    }

    @Test
    void targetAtTheAdvertisedAddressIsThisMember() throws Exception {
        assertEquals(Map.of("0", List.of(URI.create("http://a.example.com:2380")), "me", List.of(URI.create("http://b.example.com:2380"))),
                discover(Map.of("_etcd-server._tcp.example.com", List.of(new Target("a.example.com", 2380), new Target("b.example.com", 2380))),
                        config(Map.of())));
    }

    @Test
    void targetNameMayHaveAnUnderscore() throws Exception {
        assertEquals(Map.of("me", List.of(URI.create("http://b_2.example.com:2380"))),
                discover(Map.of("_etcd-server._tcp.example.com", List.of(new Target("b_2.example.com", 2380))), config(Map.of())));
    }

    @Test
    void secureTargetsComeBeforePlaintextOnes() throws Exception {
        assertEquals(List.of("0", "me"), List.copyOf(discover(Map.of(
                "_etcd-server-ssl._tcp.example.com", List.of(new Target("a.example.com", 2380)),
                "_etcd-server._tcp.example.com", List.of(new Target("b.example.com", 2380))), config(Map.of())).keySet()));
    }

    @Test
    void suffixSelectsAClusterOfTheDomain() throws Exception {
        var records = Map.of("_etcd-server._tcp.example.com", List.of(new Target("a.example.com", 1)),
                "_etcd-server-blue._tcp.example.com", List.of(new Target("b.example.com", 2380)));
        assertEquals(List.of("me"), List.copyOf(discover(records, config(Map.of("discovery-srv-name", "blue"))).keySet()));
    }

    @Test
    void domainWithoutRecordsIsRefusedWithBothQueries() {
        String text = assertThrows(BadFlagException.class, () -> discover(Map.of(), config(Map.of()))).getMessage();
        assertTrue(text.contains("_etcd-server-ssl._tcp.example.com") && text.contains("_etcd-server._tcp.example.com"), text);
    }
}
