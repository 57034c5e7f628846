package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Other tests of TLS run with the native library, too. These show that it is really used, and that a server works without it. */
class NativeCryptoIT {
    private static final String LIBRARY = "libamazonCorrettoCryptoProvider.so";
    private static final String FALLBACK = "encrypting in Java";

    @TempDir
    private Path folder;
    private final String url = "https://127.0.0.1:" + FreePorts.next();

    /** Returns the server after a client with the certificate has written and read a value of several records. */
    private TenonServer served(String javaOptions, LocalAuthority authority, LocalAuthority.Issued own) {
        TenonServer server = TenonServer.startWith(Map.of("_JAVA_OPTIONS", javaOptions), folder.resolve("data"),
                "--listen-client-urls=" + url, "--advertise-client-urls=" + url, "--cert-file=" + own.certificate(), "--key-file=" + own.key(),
                "--trusted-ca-file=" + authority.certificate(), "--client-cert-auth", "--bcrypt-cost=4", tokenFlag(own, "RS256"));
        try {
            Etcdctl etcdctl = Etcdctl.withCertificate(url, authority, own);
            String value = "0123456789".repeat(10_000);
            etcdctl.runWithInput(value, "put", "a").ok();
            assertEquals(value, etcdctl.run("get", "a", "--print-value-only").ok());
            return server;
        } catch (RuntimeException | AssertionError failure) {
            server.close();
            throw failure;
        }
    }

    private static List<String> mappings(TenonServer server) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(server.pid()), "maps")).stream().filter(line -> line.contains(LIBRARY)).toList();
    }

    @Test
    void libraryIsLoadedFromTheInstallationAndDecrypts() throws IOException {
        LocalAuthority authority = LocalAuthority.withRsaIn(folder);
        LocalAuthority.Issued own = authority.issue("member", "ip:127.0.0.1");
        try (TenonServer server = served("-Djava.security.debug=provider:engine=cipher,signature", authority, own)) {
            assertTrue(mappings(server).stream().anyMatch(line -> line.contains("/lib/native/")), mappings(server).toString());
            assertFalse(server.log().contains(FALLBACK), server.log());
            assertTrue(server.log().contains("decryption, algorithm from: TenonNativeCrypto"), "records are decrypted in Java");
            assertTrue(server.log().contains("RSASSA-PSS signing algorithm from: TenonNativeCrypto"), "handshakes are signed in Java");
            assertTokenIsAccepted(Etcdctl.withCertificate(url, authority, own));
        }
    }

    @ParameterizedTest
    @CsvSource({"-Djava.library.path=/none, UnsatisfiedLinkError", "-Dtenon.crypto=jdk, -Dtenon.crypto=jdk is set"})
    void serverWithoutTheLibraryEncryptsAndSaysWhyOnce(String option, String reason) throws IOException {
        LocalAuthority authority = LocalAuthority.withRsaIn(folder);
        LocalAuthority.Issued own = authority.issue("member", "ip:127.0.0.1");
        try (TenonServer server = served(option, authority, own)) {
            assertEquals(List.of(), mappings(server));
            List<String> lines = server.log().lines().filter(line -> line.contains(FALLBACK)).toList();
            assertTrue(lines.size() == 1 && lines.getFirst().contains(reason), lines.toString());
        }
    }

    /** The provider is that of the whole JVM, so it also signs tokens. The first test covers RS256. */
    @ParameterizedTest
    @ValueSource(strings = {"PS256", "ES256"})
    void signedTokensWorkBesideTls(String method) throws IOException {
        LocalAuthority authority = method.equals("ES256") ? LocalAuthority.in(folder) : LocalAuthority.withRsaIn(folder);
        LocalAuthority.Issued own = authority.issue("member", "ip:127.0.0.1");
        try (TenonServer server = TenonServer.start(folder.resolve("data"), "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                "--cert-file=" + own.certificate(), "--key-file=" + own.key(), "--bcrypt-cost=4", tokenFlag(own, method))) {
            assertTokenIsAccepted(new Etcdctl(url, "--cacert=" + authority.certificate()));
            assertFalse(mappings(server).isEmpty());
        }
    }

    private static String tokenFlag(LocalAuthority.Issued own, String method) {
        return "--auth-token=jwt,priv-key=" + own.key() + ",pub-key=" + own.certificate() + ",sign-method=" + method;
    }

    private static void assertTokenIsAccepted(Etcdctl etcdctl) {
        etcdctl.run("user", "add", "root:secret").ok();
        etcdctl.run("auth", "enable").ok();
        assertEquals("OK", etcdctl.run("--user=root:secret", "put", "a", "1").ok());
    }
}
