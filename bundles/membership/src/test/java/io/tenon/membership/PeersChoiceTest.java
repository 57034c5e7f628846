package io.tenon.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.membership.rules.PeersChoice;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeersChoiceTest {

    private static PeersChoice.Source source(String peers, String size) {
        NodeConfig config = Flags.parse(Map.of("tenon-peers", peers, "tenon-cluster-size", size, "initial-advertise-peer-urls", "https://a:7"));
        return PeersChoice.of(config.flags()).orElseThrow().source();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "b, a,", "A B.", "a:7\r\nb:7 # the second\r\n", "x=https://a:7/,y=HTTPS://b:7,y=https://other:7", "a,a,b"})
    void spellingsOfOneListAreEqual(String peers) {
        assertEquals(new PeersChoice.Listed(List.of("https://a:7", "https://b:7")), source(peers, "0"));
    }

    @Test
    void prefixChoosesTheSource() {
        assertEquals(new PeersChoice.ListFile(Path.of("/etc/peers")), source("file:///etc/peers", "0"));
        assertEquals(new PeersChoice.Addresses("tenon"), source("dns:tenon", "3"));
        assertEquals(new PeersChoice.Services("_peer._tcp.tenon"), source("SRV:_peer._tcp.tenon", "3"));
        assertEquals(new PeersChoice.Listed(List.of("https://dns:2380")), source("dns:2380", "0"));
    }

    @Test
    void spellingsOfAnIpv6AddressAreEqual() {
        assertEquals(Optional.of("http://[fd00:0:0:0:0:0:0:1]:2380"), PeersChoice.normalize("http://[FD00::1]:2380"));
    }

    @Test
    void bracketsAroundAnIpv4AddressAreIgnored() {
        assertEquals(Optional.of("http://10.0.0.1:2380"), PeersChoice.normalize("http://[10.0.0.1]:2380"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dns:tenon      | 0  | needs the number of members
            dns:tenon:2380 | 3  | without scheme or port
            file:          | 0  | must be followed by a path
            a,b            | 3  | the list has 2 peers
            a,ftp://b      | 0  | is neither a host nor
            a:70000        | 0  | is neither a host nor
            ','            | 0  | the list has no peer
            dns:tenon      | 33 | at most 32
            ''             | 3  | needs --tenon-peers
            """)
    void unusableFlagsAreRefused(String peers, String size, String reason) {
        NodeConfig config = Flags.parse(Map.of("tenon-peers", peers, "tenon-cluster-size", size));
        String message = assertThrows(BadFlagException.class, () -> DeclaredFlags.bundles().forEach(declared -> declared.check(config, Class::forName)))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }
}
