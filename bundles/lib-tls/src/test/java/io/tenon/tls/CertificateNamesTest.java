package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateNamesTest {
    @TempDir
    private Path folder;

    /** The subject is written from its end, as in RFC 2253. */
    private static String commonName(LocalAuthority authority, String subject) throws IOException {
        X509Certificate certificate = Pem.certificates(authority.issueTo(subject).certificate()).getFirst();
        return Admission.commonName(certificate);
    }

    @Test
    void lastCommonNameIsTheUser() throws IOException {
        LocalAuthority authority = LocalAuthority.in(folder);
        assertEquals("mary", commonName(authority, "CN=mary, CN=root"));
        assertEquals("mary", commonName(authority, "SURNAME=Doe+CN=mary+GIVENNAME=Mary, O=example"));
        assertEquals("mary", commonName(authority, "O=example+CN=mary, CN=root"));
        assertEquals("J\u00fcrgen", commonName(authority, "CN=J\u00fcrgen"));
        assertEquals("", commonName(authority, "O=example"));
    }

    private static boolean areFor(String pattern, String host) {
        List<InetAddress> addresses = List.of(InetAddress.ofLiteral("10.0.0.1"), InetAddress.ofLiteral("::1"));
        return new CertificateNames("ignored.example.com", List.of(pattern), addresses).areFor(host);
    }

    @Test
    void wildcardMatchesOneLabel() {
        assertTrue(areFor("*.example.com", "a.example.com"));
        assertTrue(areFor("*.Example.com", "A.example.COM."));
        for (String other : List.of("example.com", "a.b.example.com", ".example.com", "ignored.example.org", "*.example.com.")) {
            assertFalse(areFor("*.example.com", other), other);
        }
        assertFalse(areFor("a.*.com", "a.b.com"));
        assertFalse(areFor("*", "a"));
    }

    @Test
    void hostNamesMayHaveUnderscores() {
        assertTrue(areFor("app_etcd_1", "app_etcd_1"));
        assertTrue(areFor("*.app_default", "etcd_1.app_default"));
        assertFalse(areFor("app_etcd_1", "app_etcd_2"));
    }

    @Test
    void ipAddressesMatchOnlyIpEntries() {
        assertTrue(areFor("a", "10.0.0.1"));
        assertTrue(areFor("a", "0:0::1"));
        assertFalse(areFor("10.0.0.2", "10.0.0.2"));
        assertFalse(areFor("a", "ignored.example.com"), "the common name does not count");
    }
}
