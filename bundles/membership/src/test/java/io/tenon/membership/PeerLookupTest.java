package io.tenon.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.membership.rules.PeerList;
import io.tenon.membership.rules.PeersChoice;
import io.tenon.testkit.FakeDnsServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerLookupTest {
    private static final URI OWN = URI.create("http://a:2380");
    private static final int SRV = 33;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileIsReadWithItsByteOrderMark(String encoding, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("peers"), "\ufeffa\r\nb\r\n", Charset.forName(encoding));
        assertEquals(new PeerList(List.of("http://a:2380", "http://b:2380"), ""),
                new PeerLookup(new PeersChoice(new PeersChoice.ListFile(file), 0, OWN), "").read());
    }

    @Test
    void emptiedFileKeepsThePeersButIsIncomplete(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("peers"), "a");
        PeerLookup lookup = new PeerLookup(new PeersChoice(new PeersChoice.ListFile(file), 0, OWN), "");
        lookup.read();
        Files.writeString(file, "");
        assertEquals(new PeerList(List.of("http://a:2380"), "cannot read it: the list has no peer"), lookup.read());
    }

    @Test
    void addressesGetTheOwnSchemeAndPort() {
        assertEquals(new PeerList(List.of("http://127.0.0.1:2380"), ""),
                new PeerLookup(new PeersChoice(new PeersChoice.Addresses("localhost"), 1, OWN), "").read());
    }

    @Test
    void srvRecordsAreCompleteOnlyAtTheClusterSize() throws IOException {
        List<byte[]> records = new CopyOnWriteArrayList<>(List.of(target('b')));
        try (FakeDnsServer dns = new FakeDnsServer(SRV, _ -> records)) {
            PeerLookup lookup = new PeerLookup(new PeersChoice(new PeersChoice.Services("_peer._tcp.test"), 2, OWN), "dns://127.0.0.1:" + dns.port());
            assertEquals("it has 1 peers, and --tenon-cluster-size is 2", lookup.read().problem());
            records.add(target('a'));
            assertEquals(new PeerList(List.of("http://a.test:7", "http://b.test:7"), ""), lookup.read());
        }
    }

    /** Priority, weight, port 7, and the name. */
    private static byte[] target(char host) {
        return new byte[] {0, 0, 0, 0, 0, 7, 1, (byte) host, 4, 't', 'e', 's', 't', 0};
    }
}
