package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFlagsTest {
    @TempDir
    private Path folder;

    private Optional<String> shared(Path ofClients, Path ofPeers, Map<String, String> more) {
        var flags = new HashMap<>(more);
        flags.put("trusted-ca-file", ofClients.toString());
        flags.put("peer-trusted-ca-file", ofPeers.toString());
        return new TlsFlags(flags, folder).sharedAuthority();
    }

    @Test
    void sharedAuthorityIsFoundUnlessNamesAreRestricted() throws IOException {
        Path first = LocalAuthority.in(Files.createDirectories(folder.resolve("first"))).certificate();
        Path second = LocalAuthority.in(Files.createDirectories(folder.resolve("second"))).certificate();
        Path both = Files.writeString(folder.resolve("both.pem"), Files.readString(second) + Files.readString(first));
        assertEquals(Optional.of("CN=Test CA"), shared(both, first, Map.of()));
        assertEquals(Optional.empty(), shared(second, first, Map.of()));
        assertEquals(Optional.empty(), shared(folder.resolve("none"), first, Map.of()), "clients without TLS need no file");
        assertEquals(Optional.empty(), shared(first, first, Map.of("peer-cert-allowed-cn", "member")));
        assertEquals(Optional.empty(), shared(first, first, Map.of("peer-cert-allowed-hostname", "m1.example.com")));
    }
}
