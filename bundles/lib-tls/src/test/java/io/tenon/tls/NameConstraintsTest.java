package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.tls.TrustedAuthorities.CertificatePathSearch;
import io.tenon.tls.TrustedAuthorities.Purpose;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names below an authority with constraints. The answers are those of etcd 3.5.16, if a comment does not say otherwise. */
class NameConstraintsTest {
    private static final String REFUSED = "certificate authority \"CN=issuer\" may not sign for the names of \"CN=alice\"";

    /** A general name such as {@code dns:localhost}. */
    private static byte[] name(String text) {
        String value = text.substring(text.indexOf(':') + 1);
        return switch (text.substring(0, text.indexOf(':'))) {
            case "mail" -> Der.text(Der.IMPLICIT | 1, value);
            case "dns" -> Der.text(Der.IMPLICIT | 2, value);
            case "directory" -> Der.value(Der.EXPLICIT | 4, value.isEmpty() ? Der.sequence() : TestCertificate.name(Der.UTF8_STRING, value));
            case "uri" -> Der.text(Der.IMPLICIT | 6, value);
            case "ip" -> Der.value(Der.IMPLICIT | 7, HexFormat.of().parseHex(value));
            default -> Der.value(Der.IMPLICIT | 8, value.getBytes(StandardCharsets.US_ASCII));
        };
    }

    /** @param trees such as {@code +dns:test -dns:a.test}, permitted and excluded */
    private static byte[] constraints(String trees) {
        return Der.sequence(Stream.of("+", "-").map(sign -> Der.value(sign.equals("+") ? Der.EXPLICIT : Der.EXPLICIT | 1, Stream.of(trees.split(" "))
                .filter(tree -> tree.startsWith(sign)).map(tree -> Der.sequence(name(tree.substring(1)))).toArray(byte[][]::new)))
                .filter(list -> list.length > 2).toArray(byte[][]::new));
    }

    private static byte[] alternatives(String names) {
        return Der.extension("2.5.29.17", Der.sequence(Stream.of(names.split(" ")).map(NameConstraintsTest::name).toArray(byte[][]::new)));
    }

    /** The answer for a certificate with these names; empty if it is accepted. */
    private static String judge(byte[] constraints, byte[]... extensions) throws GeneralSecurityException {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate issuer = root.issue("issuer", TestCertificate.AUTHORITY, Der.extension("2.5.29.30", constraints));
        try {
            CertificatePathSearch.verify(List.of(issuer.issue("alice", extensions).certificate(), issuer.certificate()), List.of(root.certificate()),
                    Purpose.CLIENT);
            return "";
        } catch (CertificateException refused) {
            return refused.getMessage();
        }
    }

    @ParameterizedTest
    @CsvSource({
            "+dns:a.test, dns:a.test dns:A.Test dns:b.a.test dns:*.a.test dns:m_1.a.test, dns:ba.test dns:test dns:*.test dns:localhost",
            "+dns:.a.test, dns:b.a.test dns:*.a.test, dns:a.test dns:ba.test",
            "-dns:a.test, dns:ba.test dns:test mail:x@a.test uri:https://a.test, dns:a.test dns:A.Test dns:b.a.test dns:*.a.test",
            "+dns:, dns:a.test, ''",
            "-dns:, mail:x@a.test, dns:a.test",
            "+dns:test -dns:a.test, dns:b.test, dns:b.a.test dns:localhost",
            "+dns:a.test +dns:b.test, dns:a.test dns:b.test, dns:c.test",
            "+mail:a.test, mail:x@a.test mail:X@A.test mail:x@b.a.test, mail:x@ba.test",
            "+mail:.a.test, mail:x@b.a.test, mail:x@a.test",
            "-mail:x@a.test, mail:X@a.test mail:y@a.test mail:x@b.test, mail:x@a.test mail:x@A.test",
            "+uri:a.test, uri:https://u@a.test:80/x uri:spiffe://A.test/x uri:https://m_1.a.test, uri:https://a.test@b.test uri:urn:x uri:https://[::1]:80/",
            "-uri:a.test, uri:https://b.test, uri:https://a.test uri:https://b.a.test uri:urn:x uri:https://127.0.0.1/",
            "+ip:7f000000ff000000, ip:7f000001 dns:a.test, ip:0a000001 ip:00000000000000000000ffff7f000001 ip:00000000000000000000000000000001",
            "-ip:0a000000ff000000, ip:7f000001, ip:0a000001",
    })
    void namesAreComparedByTheirKind(String constraints, String allowed, String refused) throws Exception {
        for (String name : allowed.split(" ")) {
            assertEquals("", judge(constraints(constraints), alternatives(name)), name);
        }
        for (String name : refused.isEmpty() ? new String[0] : refused.split(" ")) {
            assertEquals(REFUSED, judge(constraints(constraints), alternatives(name)), name);
        }
    }

    /** Go refuses these names since 1.24.11 and 1.25.5 (CVE-2025-61727). */
    @Test
    void wildcardForAnExcludedHostIsRefused() throws Exception {
        assertEquals(REFUSED, judge(constraints("-dns:db.a.test"), alternatives("dns:*.A.test")));
        assertEquals(REFUSED, judge(constraints("+dns:a.test -dns:db.a.test"), alternatives("dns:*.a.test")));
        assertEquals("", judge(constraints("-dns:db.a.test"), alternatives("dns:*.test dns:*.b.test dns:*.b.a.test dns:web.a.test")));
        assertEquals("", judge(constraints("-dns:.db.a.test -dns:localhost"), alternatives("dns:*.a.test")));
    }

    @ParameterizedTest
    @CsvSource({"dns:LABELS", "mail:LABELS@a.test", "mail:x@LABELS"})
    void nameWithThousandsOfLabelsIsCompared(String form) throws Exception {
        String name = form.replace("LABELS", "a.".repeat(50_000) + "test");
        assertEquals("", judge(constraints("+" + name), alternatives(name)));
        assertEquals(REFUSED, judge(constraints("-" + name), alternatives(name)));
    }

    /** Etcd ignores constraints on these kinds, unless they are critical. Then both refuse the authority. */
    @Test
    void constraintsThatEtcdIgnoresAreObeyed() throws Exception {
        assertEquals("", judge(constraints("+directory:alice")));
        assertEquals(REFUSED, judge(constraints("+directory:bob")));
        assertEquals(REFUSED, judge(constraints("-directory:Alice")));
        // The root of all directories.
        assertEquals("", judge(constraints("+directory:")));
        assertEquals("", judge(constraints("+id:x"), alternatives("dns:a.test")));
        assertEquals(REFUSED, judge(constraints("+id:x"), alternatives("id:x")));
    }

    @Test
    void certificateWithoutAlternativeNamesHasNoHost() throws Exception {
        assertEquals("", judge(constraints("+dns:cluster.test")));
        assertEquals("", judge(constraints("-dns:")));
    }

    /** Etcd accepts the last two, which spell a name in another way. */
    @ParameterizedTest
    @CsvSource({"dns:a..b", "dns:.a.test", "dns:a.test.", "dns:.", "mail:x", "mail:@a.test", "mail:x..y@a.test", "mail:x@a..b", "uri:https://a..b",
            "mail:\"x\"@a.test", "uri:https://%61.test"})
    void malformedNameIsRefusedBelowAnyConstraint(String name) throws Exception {
        assertEquals("certificate \"CN=alice\" has a malformed alternative name: " + name.substring(name.indexOf(':') + 1),
                judge(constraints("+ip:7f000000ff000000"), alternatives(name)));
    }

    @ParameterizedTest
    @CsvSource({"+dns:a..b", "+dns:a.test.", "+mail:@a.test", "+uri:127.0.0.1", "+ip:7f00000101", "+ip:7f000000ff00ff00"})
    void malformedConstraintIsRefused(String constraint) throws Exception {
        assertEquals("certificate \"CN=issuer\" has malformed name constraints", judge(constraints(constraint)));
    }

    @Test
    void namesThatAreNoDerAreRefused() throws Exception {
        byte[] constraints = constraints("+dns:a.test");
        byte[] longLength = {(byte) 0x82, (byte) 0x81, 6, 'a', '.', 't', 'e', 's', 't'};
        assertEquals("a certificate has malformed names", judge(constraints, Der.extension("2.5.29.17", Der.sequence(longLength))));
        assertEquals("certificate \"CN=alice\" has a malformed extension 2.5.29.17",
                judge(constraints, Der.extension("2.5.29.17", Der.value(Der.SET, name("dns:a.test")))));
    }

    @Test
    void listThatIsNeitherPermittedNorExcludedIsRefused() throws Exception {
        assertEquals("certificate \"CN=issuer\" has malformed name constraints",
                judge(Der.sequence(Der.value(Der.EXPLICIT | 2, Der.sequence(name("dns:a.test"))))));
    }

    @Test
    void emptyConstraintsAreRefused() throws Exception {
        assertEquals("certificate \"CN=issuer\" has malformed name constraints", judge(Der.sequence()));
    }

    @Test
    void malformedConstraintIsRefusedBesideThePathToo() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate beside = root.issue("beside", Der.extension("2.5.29.30", constraints("+dns:a..b")));
        assertThrows(CertificateException.class, () -> CertificatePathSearch.verify(List.of(root.issue("alice").certificate(), beside.certificate()),
                List.of(root.certificate()), Purpose.CLIENT));
    }

    @Test
    void treesBeginAtTheirRoot() throws Exception {
        for (int minimum : List.of(0, 1)) {
            byte[] tree = Der.sequence(name("dns:a.test"), Der.value(Der.IMPLICIT, new byte[] {(byte) minimum}));
            assertEquals(minimum == 0 ? "" : "certificate \"CN=issuer\" has malformed name constraints",
                    judge(Der.sequence(Der.value(Der.EXPLICIT, tree)), alternatives("dns:a.test")));
        }
    }

    @Test
    void constraintsHoldForIntermediatesBelowToo() throws Exception {
        TestCertificate root = TestCertificate.authority("root", Der.critical("2.5.29.30", constraints("+dns:a.test")));
        TestCertificate issuer = root.issue("issuer", TestCertificate.AUTHORITY, alternatives("dns:b.test"));
        String message = assertThrows(CertificateException.class,
                () -> CertificatePathSearch.verify(List.of(issuer.issue("alice").certificate(), issuer.certificate()), List.of(root.certificate()),
                        Purpose.CLIENT)).getMessage();
        assertTrue(message.equals("certificate authority \"CN=root\" may not sign for the names of \"CN=issuer\""), message);
    }
}
