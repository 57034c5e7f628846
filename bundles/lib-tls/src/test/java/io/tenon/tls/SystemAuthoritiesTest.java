package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemAuthoritiesTest {
    @TempDir
    private Path folder;
    private SystemAuthorities system;

    @BeforeEach
    void makeSystem() throws IOException, GeneralSecurityException {
        List<X509Certificate> ofJava = List.of(TestCertificate.authority("java").certificate());
        system = new SystemAuthorities(List.of(folder.resolve("missing"), write("bundle"), write("second")), List.of(write("certs/added").getParent()),
                () -> ofJava);
    }

    /** A file with an authority that is named after it. */
    private Path write(String name) throws IOException, GeneralSecurityException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, Pem.format("CERTIFICATE", TestCertificate.authority(file.getFileName().toString()).certificate().getEncoded()));
    }

    private static List<String> names(SystemAuthorities system, Map<String, String> environment) {
        return system.read(environment).stream().map(Admission::commonName).toList();
    }

    @Test
    void firstBundleAndAllDirectoriesAreRead() {
        assertEquals(List.of("bundle", "added"), names(system, Map.of("SSL_CERT_FILE", "", "SSL_CERT_DIR", "")));
    }

    @Test
    void eachVariableReplacesItsOwnDefault() throws Exception {
        assertEquals(List.of("own", "added"), names(system, Map.of("SSL_CERT_FILE", write("own").toString())));
        assertEquals(List.of("bundle", "a", "b"), names(system, Map.of("SSL_CERT_DIR", write("one/a").getParent() + ":" + write("two/b").getParent())));
    }

    @Test
    void javaStoreCountsOnlyWithoutAnyOtherPlace() {
        var bare = new SystemAuthorities(List.of(folder.resolve("missing")), List.of(folder.resolve("missing")), system.javaStore());
        assertEquals(List.of("java"), names(bare, Map.of()));
        assertEquals(List.of(), names(bare, Map.of("SSL_CERT_FILE", folder + "/missing")));
        assertEquals(List.of(), names(bare, Map.of("SSL_CERT_DIR", folder + "/missing")));
    }

    @Test
    void malformedCertificateLeavesTheOthersTrusted() throws IOException {
        Path bundle = folder.resolve("bundle");
        Files.writeString(bundle, Pem.format("CERTIFICATE", new byte[] {1, 2}) + "-----BEGIN CERTIFICATE-----\nA\n-----END CERTIFICATE-----\n"
                + Files.readString(bundle));
        Files.writeString(folder.resolve("certs/README"), "no certificate");
        Files.createSymbolicLink(folder.resolve("certs/link"), bundle);
        assertEquals(List.of("bundle", "added"), names(system, Map.of()));
    }
}
