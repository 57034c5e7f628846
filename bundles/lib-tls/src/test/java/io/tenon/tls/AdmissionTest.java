package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.servers.LocalAuthority;
import io.tenon.testkit.FakeDnsServer;
import io.tenon.tls.Admission.ReverseLookup;
import io.tenon.tls.TlsSettings.Access;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers whose certificates are for names: these must be names of the address from which they come. */
class AdmissionTest {
    private static final int POINTER = 12;
    private static final Access SAME_ADDRESS = new Access(true, List.of(), List.of(), Optional.empty(), true);

    private static LocalAuthority authority;
    private static List<X509Certificate> wildcard;

    @TempDir
    private Path folder;

    @BeforeAll
    static void makeCertificate(@TempDir Path certificates) throws IOException {
        authority = LocalAuthority.in(certificates);
        wildcard = Pem.certificates(authority.issue("member", "dns:*.example.invalid").certificate());
    }

    private void check(ReverseLookup names, String address) throws IOException {
        Admission.of(SAME_ADDRESS, names).check(wildcard, InetAddress.ofLiteral(address));
    }

    @Test
    void hostsFileNamesMatchWildcardsAtAnyDepth() throws IOException {
        Path hosts = Files.writeString(folder.resolve("hosts"), """
                127.0.0.11 m1.example.invalid
                # 127.0.0.14 m4.example.invalid
                127.0.0.12\tm2 M2.example.invalid # second
                127.0.0.13 m3.site.example.invalid
                127.0.0.14 m4.other.invalid example.invalid
                """);
        ReverseLookup names = new ReverseLookup(hosts, "dns://127.0.0.1:1");
        for (String address : List.of("127.0.0.11", "127.0.0.12", "127.0.0.13")) {
            assertDoesNotThrow(() -> check(names, address), address);
        }
        assertEquals("tls: \"127.0.0.14\" does not match any of DNSNames [*.example.invalid]",
                assertThrows(SSLException.class, () -> check(names, "127.0.0.14")).getMessage());
    }

    @Test
    void wildcardNameIsNotResolved() throws IOException {
        List<X509Certificate> certificate = Pem.certificates(authority.issue("local", "dns:*.localhost").certificate());
        Admission admission = Admission.of(SAME_ADDRESS, new ReverseLookup(folder.resolve("none"), "dns://127.0.0.1:1"));
        assertThrows(SSLException.class, () -> admission.check(certificate, InetAddress.ofLiteral("127.0.0.1")));
    }

    @Test
    void everyReverseDnsNameIsTried() throws Exception {
        List<byte[]> names = Stream.of("pod.default.invalid", "etcd-0.etcd.example.invalid").map(FakeDnsServer::name).toList();
        try (var server = new FakeDnsServer(POINTER, _ -> names)) {
            check(new ReverseLookup(folder.resolve("none"), "dns://127.0.0.1:" + server.port()), "127.0.0.15");
        }
    }
}
