package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.Flags;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ListenAddress;
import io.tenon.listener.port.ListenAddress.Encryption;
import io.tenon.listener.port.ListenAddress.Services;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PortSettingsTest {

    private static String text(String url) throws ClientPortException {
        return ListenAddress.text(PortSettings.addresses(new ClientPortChoice(List.of(URI.create(url)), List.of(), List.of())).getFirst().address());
    }

    @Test
    void addressesAreWrittenAsEtcdWritesThem() throws Exception {
        assertEquals("127.0.0.1:2379", text("http://127.0.0.1:2379"));
        assertEquals("0.0.0.0:1", text("http://0.0.0.0:1"));
        assertEquals("[0:0:0:0:0:0:0:1]:2379", text("http://[::1]:2379"));
    }

    @Test
    void unusableAddressGivesOneLineError() {
        assertEquals("listen tcp: lookup no.such.host.invalid: no such host",
                assertThrows(ClientPortException.class, () -> text("http://no.such.host.invalid:2379")).getMessage());
    }

    private static List<URI> urls(String... urls) {
        return Stream.of(urls).map(URI::create).toList();
    }

    @Test
    void urlsWithSameAddressShareOnePort() throws Exception {
        var both = new ClientPortChoice(urls("http://127.0.0.1:1", "https://127.0.0.1:1", "https://127.0.0.1:2"), List.of(), urls("http://127.0.0.1:3"));
        assertEquals(List.of(Encryption.EITHER, Encryption.TLS, Encryption.CLEAR), PortSettings.addresses(both).stream().map(ListenAddress::encryption)
                .toList());
        assertEquals(List.of(Services.ALL, Services.ALL, Services.PROBES), PortSettings.addresses(both).stream().map(ListenAddress::services).toList());
        var apart = new ClientPortChoice(urls("http://127.0.0.1:1"), urls("http://127.0.0.1:2"), List.of());
        assertEquals(List.of(Services.GRPC, Services.HTTP), PortSettings.addresses(apart).stream().map(ListenAddress::services).toList());
        var clash = new ClientPortChoice(urls("http://127.0.0.1:1"), List.of(), urls("http://127.0.0.1:1"));
        assertEquals("listen tcp 127.0.0.1:1: bind: address already in use", assertThrows(ClientPortException.class, () -> PortSettings.addresses(clash))
                .getMessage());
    }

    private static PortSettings with(String flag, String value) {
        return new PortSettings(List.of(), Flags.parse(Map.of(flag, value)).limits(), 1, PortSettings.NEGOTIATION_TIMEOUT, TestSettings.HTTP);
    }

    @Test
    void zeroTurnsKeepaliveAndStreamLimitOff() {
        assertEquals(Long.MAX_VALUE, with("grpc-keepalive-interval", "0").keepaliveIntervalNanos());
        assertEquals(Long.MAX_VALUE, with("grpc-keepalive-timeout", "0").keepaliveIntervalNanos());
        assertEquals(Long.MAX_VALUE, with("grpc-keepalive-timeout", "0").keepaliveTimeoutNanos());
        assertEquals(16_384, with("max-concurrent-streams", "0").mostStreams(32 << 20));
    }

    @Test
    void largestRequestLimitIsLowered() {
        assertEquals(512 << 20, with("max-request-bytes", "2147483647").limits().maxRequestBytes());
    }

    @Test
    void streamLimitPerConnectionFollowsHeapSize() {
        var settings = TestSettings.at(TestSettings.ANY_PORT, 1);
        assertEquals(16_384, settings.mostStreams(32 << 20));
        assertEquals(131_072, settings.mostStreams(256 << 20));
        assertEquals(1000, settings.mostStreams(1 << 20));
    }
}
