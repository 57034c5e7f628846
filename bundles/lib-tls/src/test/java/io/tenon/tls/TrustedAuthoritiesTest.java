package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.LocalAuthority.Issued;
import io.tenon.servers.LocalAuthority;
import io.tenon.tls.TrustedAuthorities.CertificatePathSearch;
import io.tenon.tls.TrustedAuthorities.Purpose;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedAuthoritiesTest {
    private static final int PRINTABLE_STRING = 0x13;
    private static final String KEY_USAGE = "2.5.29.15";

    @TempDir
    private static Path folder;
    private static LocalAuthority authority;
    private static Issued valid;

    @BeforeAll
    static void makeAuthority() throws IOException {
        authority = LocalAuthority.in(Files.createDirectories(folder.resolve("valid")));
        valid = authority.issue("valid");
    }

    private static void verify(Path trusted, Issued certificate) throws IOException, CertificateException {
        TrustedAuthorities.inFile(trusted).verify(Pem.certificates(certificate.certificate()), Purpose.CLIENT);
    }

    private static void assertRefused(String reason, Path trusted, Issued certificate) {
        String message = assertThrows(CertificateException.class, () -> verify(trusted, certificate)).getMessage();
        assertTrue(message.matches(reason), message);
    }

    @Test
    void certificateOfATrustedAuthorityIsVerified() throws Exception {
        verify(authority.certificate(), valid);
    }

    @Test
    void expiredCertificateIsRefusedAlsoIfItIsTrustedItself() throws IOException {
        Issued expired = authority.issueExpired("late");
        assertRefused("certificate \"CN=late\" expired on 20\\S+Z", authority.certificate(), expired);
        assertRefused("certificate \"CN=late\" expired on 20\\S+Z", expired.certificate(), expired);
    }

    @Test
    void certificateIsRefusedBeforeItsTime() throws IOException {
        assertRefused("certificate \"CN=early\" is not valid before 20\\S+Z", authority.certificate(), authority.issueNotYetValid("early"));
    }

    @Test
    void expiredAuthorityIsRefusedUntilItIsRenewed() throws Exception {
        LocalAuthority expired = LocalAuthority.expiredIn(Files.createDirectories(folder.resolve("expired")));
        Issued alice = expired.issue("alice");
        assertRefused("certificate authority \"CN=Test CA\" expired on 20\\S+Z", expired.certificate(), alice);
        Path both = Files.writeString(folder.resolve("both.pem"), Files.readString(expired.certificate()) + Files.readString(authority.certificate()));
        verify(both, valid);
        assertRefused("certificate authority \"CN=Test CA\" expired on 20\\S+Z", both, alice);
    }

    @Test
    void unknownAuthorityIsNamed() throws IOException {
        LocalAuthority other = LocalAuthority.in(Files.createDirectories(folder.resolve("other")));
        assertRefused("certificate \"CN=valid\" is signed by unknown authority \"CN=Test CA\"", other.certificate(), valid);
    }

    /** Whoever has its key would else be every user. */
    @Test
    void trustedCertificateThatIsNoAuthorityVouchesForItselfAlone() throws Exception {
        verify(valid.certificate(), valid);
        assertRefused(".*unknown authority.*", valid.certificate(), authority.issue("dave"));
    }

    @Test
    void certificateThatGoRefusesIsRefused() throws IOException {
        assertRefused("certificate \"CN=forged\" has an unsafe signature: SHA1withECDSA", authority.certificate(),
                authority.issueWithSha1("forged"));
        assertRefused("certificate \"CN=limited\" has a critical constraint on a kind of name that is not supported", authority.certificate(),
                authority.issueConstrained("limited", "dn:CN=a"));
    }

    @Test
    void authoritySignsOnlyForTheNamesItMay() throws Exception {
        LocalAuthority limited = LocalAuthority.ofDomainIn(Files.createDirectories(folder.resolve("limited")));
        verify(limited.certificate(), limited.issue("inside", "dns:one.a.test"));
        verify(limited.certificate(), limited.issue("address", "ip:10.0.0.1"));
        assertRefused("certificate authority \"CN=Test CA\" may not sign for the names of \"CN=outside\"", limited.certificate(),
                limited.issue("outside", "dns:localhost"));
    }

    private static List<X509Certificate> chain(TestCertificate... made) {
        return Stream.of(made).map(TestCertificate::certificate).toList();
    }

    private static void verify(TestCertificate root, TestCertificate... chain) throws CertificateException {
        CertificatePathSearch.verify(chain(chain), chain(root), Purpose.CLIENT);
    }

    private static void assertRefused(String reason, TestCertificate root, TestCertificate... chain) {
        String message = assertThrows(CertificateException.class, () -> verify(root, chain)).getMessage();
        assertTrue(message.matches(reason), message);
    }

    @Test
    void intermediatesMayBeShownInAnyOrder() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate upper = root.issue("upper", TestCertificate.AUTHORITY);
        TestCertificate lower = upper.issue("lower", TestCertificate.AUTHORITY);
        TestCertificate alice = lower.issue("alice");
        verify(root, alice, lower, upper);
        verify(root, alice, root, upper, lower);
        assertRefused("certificate \"CN=alice\" is signed by unknown authority \"CN=upper\"", root, alice, lower);
        TestCertificate stranger = TestCertificate.authority("stranger");
        assertRefused("certificate \"CN=alice\" is signed by unknown authority \"CN=stranger\"", root, stranger.issue("alice"), stranger);
    }

    @Test
    void anotherCertificateOfTheSameIssuerMayDo() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate issuer = root.issue("issuer", TestCertificate.AUTHORITY);
        TestCertificate unfit = root.issue(issuer.subject(), issuer.keys());
        TestCertificate alice = issuer.issue("alice");
        verify(root, alice, unfit, issuer);
        assertRefused("certificate \"CN=issuer\" is not that of an authority, but has signed \"CN=alice\"", root, alice, unfit);
    }

    @Test
    void issuerIsComparedByteByByte() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        assertRefused(".* unknown authority \"CN=root\"", root, root.as(TestCertificate.name(PRINTABLE_STRING, "root")).issue("alice"));
        assertRefused(".* unknown authority \"CN=Root\"", root, root.as(TestCertificate.name(Der.UTF8_STRING, "Root")).issue("alice"));
    }

    @Test
    void authorityWhoseKeyMayNotSignCertificatesIsRefused() throws Exception {
        // Signs revocation lists; signs certificates; cannot be read.
        byte[] lists = Der.extension(KEY_USAGE, Der.value(Der.BIT_STRING, new byte[] {1, 2}));
        byte[] certificates = Der.extension(KEY_USAGE, Der.value(Der.BIT_STRING, new byte[] {2, 4}));
        byte[] unreadable = Der.extension(KEY_USAGE, Der.value(Der.INTEGER, new byte[] {2}));
        TestCertificate able = TestCertificate.authority("root", certificates);
        verify(able, able.issue("alice"));
        for (byte[] usage : List.of(lists, unreadable)) {
            TestCertificate root = TestCertificate.authority("root", usage);
            assertRefused("certificate \"CN=root\" is not that of an authority.*", root, root.issue("alice"));
        }
    }

    @Test
    void authorityThatDoesNotSayThatItIsOneIsOfVersion1AndTrusted() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate old = root.issue("old");
        verify(old, old.issue("alice"));
        assertRefused("certificate \"CN=old\" is not that of an authority.*", root, old.issue("alice"), old);
        TestCertificate server = root.issue("server", Der.extension("1.2.3.4", Der.integer(BigInteger.ONE)));
        assertRefused("certificate \"CN=server\" is not that of an authority.*", server, server.issue("alice"));
    }

    @Test
    void pathIsNotLongerThanAnyAuthorityAllows() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate last = root.issue("last", Der.critical("2.5.29.19", Der.sequence(Der.value(Der.BOOLEAN, new byte[] {-1}),
                Der.integer(BigInteger.ZERO))));
        verify(root, last.issue("alice"), last);
        TestCertificate below = last.issue("below", TestCertificate.AUTHORITY);
        assertRefused("certificate authority \"CN=last\" allows 0 intermediate certificates", root, below.issue("alice"), below, last);
        TestCertificate renewed = last.issue("last", TestCertificate.AUTHORITY);
        assertRefused("certificate authority \"CN=last\" allows 0 intermediate certificates", root, renewed.issue("alice"), renewed, last);
    }

    @Test
    void everyCertificateOfThePathIsForThePurpose() throws Exception {
        byte[] servers = Der.extension("2.5.29.37", Der.sequence(Der.oid("1.3.6.1.5.5.7.3.1")));
        byte[] unreadable = Der.extension("2.5.29.37", Der.integer(BigInteger.ONE));
        TestCertificate root = TestCertificate.authority("root");
        assertRefused("certificate \"CN=alice\" may not be used by a client .*", root, root.issue("alice", servers));
        assertRefused("Invalid encoding .*", root, root.issue("alice", unreadable));
        TestCertificate issuer = root.issue("issuer", TestCertificate.AUTHORITY, servers);
        assertRefused("certificate \"CN=issuer\" may not be used by a client .*", root, issuer.issue("alice"), issuer);
        TestCertificate limited = TestCertificate.authority("limited", servers);
        assertRefused("certificate \"CN=limited\" may not be used by a client .*", limited, limited.issue("alice"));
        CertificatePathSearch.verify(chain(limited.issue("alice", servers)), chain(limited), Purpose.SERVER);
    }

    @Test
    void unknownCriticalExtensionIsRefusedInEachCertificate() throws Exception {
        byte[] unknown = Der.critical("1.2.3.4", Der.integer(BigInteger.ONE));
        TestCertificate root = TestCertificate.authority("root");
        verify(root, root.issue("alice", Der.extension("1.2.3.4", Der.integer(BigInteger.ONE))));
        assertRefused("certificate \"CN=alice\" has a critical extension that is not supported: 1.2.3.4", root, root.issue("alice", unknown));
        TestCertificate strange = TestCertificate.authority("strange", unknown);
        assertRefused("certificate \"CN=strange\" has a critical extension that is not supported: 1.2.3.4", strange, strange.issue("alice"));
    }

    /** The JDK's setting {@code jdk.certpath.disabledAlgorithms} disables RSA keys below 1024 bits. */
    @Test
    void algorithmsThatTheMachineDisablesAreRefused() throws Exception {
        TestCertificate root = TestCertificate.authority("root", TestCertificate.keys("RSA", 1024));
        verify(root, root.issue("alice"));
        TestCertificate weak = TestCertificate.authority("weak", TestCertificate.keys("RSA", 768));
        assertRefused("certificate \"CN=alice\" cannot be verified: .* 768 bit key.*", weak, weak.issue("alice"));
    }

    @Test
    void hashOfAPssSignatureCounts() throws Exception {
        TestCertificate root = TestCertificate.authority("root", TestCertificate.keys("RSA", 2048));
        for (String hash : List.of("SHA-1", "SHA-256")) {
            Signature signature = Signature.getInstance("RSASSA-PSS");
            signature.setParameter(new PSSParameterSpec(hash, "MGF1", new MGF1ParameterSpec(hash), 20, 1));
            byte[] algorithm = Der.sequence(Der.oid("1.2.840.113549.1.1.10"), signature.getParameters().getEncoded());
            TestCertificate alice = root.issue(TestCertificate.name(Der.UTF8_STRING, "alice"), root.keys(), new TestCertificate.Signing(signature, algorithm));
            if (hash.equals("SHA-1")) {
                assertRefused("certificate \"CN=alice\" has an unsafe signature: RSASSA-PSS with SHA-1", root, alice);
            } else {
                verify(root, alice);
            }
        }
    }

    @Test
    void policyThatAnIssuerDemandsIsNeeded() throws Exception {
        byte[] demand = Der.critical("2.5.29.36", Der.sequence(Der.value(Der.IMPLICIT, new byte[1])));
        byte[] policy = Der.extension("2.5.29.32", Der.sequence(Der.sequence(Der.oid("1.2.3.4"))));
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate issuer = root.issue("issuer", TestCertificate.AUTHORITY, demand, policy);
        verify(root, issuer.issue("alice", policy), issuer);
        assertRefused("certificate \"CN=alice\" cannot be verified: .*policy.*", root, issuer.issue("alice"), issuer);
    }

    @Test
    void criticalQualifiersAndDistributionPointsAreAccepted() throws Exception {
        byte[] practices = Der.sequence(Der.oid("1.3.6.1.5.5.7.2.1"), Der.text(0x16, "https://ca.test/cps"));
        byte[] policy = Der.critical("2.5.29.32", Der.sequence(Der.sequence(Der.oid("2.5.29.32.0"), Der.sequence(practices))));
        byte[] place = Der.value(Der.EXPLICIT, Der.value(Der.EXPLICIT, Der.text(Der.IMPLICIT | 6, "https://ca.test/crl")));
        TestCertificate root = TestCertificate.authority("root");
        for (byte[] extension : List.of(policy, Der.critical("2.5.29.31", Der.sequence(Der.sequence(place))))) {
            TestCertificate issuer = root.issue("issuer", TestCertificate.AUTHORITY, extension);
            verify(root, issuer.issue("alice", extension), issuer);
        }
    }

    @Test
    void signaturesOfManyEqualNamesAreNotAllVerified() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate alice = root.issue("alice");
        List<X509Certificate> trusted = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            trusted.add(TestCertificate.authority("root").certificate());
        }
        trusted.set(99, root.certificate());
        CertificatePathSearch.verify(chain(alice), trusted, Purpose.CLIENT);
        trusted.addFirst(TestCertificate.authority("root").certificate());
        String message = assertThrows(CertificateException.class, () -> CertificatePathSearch.verify(chain(alice), trusted, Purpose.CLIENT)).getMessage();
        assertEquals("certificate cannot be verified: there are too many certificates of authority \"CN=root\"", message);
    }
}
