package io.tenon.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.tls.TrustedAuthorities.CertificatePathSearch;
import io.tenon.tls.TrustedAuthorities.Purpose;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EmptyNameCertificateTest {
    private static final byte[] HOST = Der.extension("2.5.29.17", Der.sequence(Der.text(Der.IMPLICIT | 2, "a.test")));

    private static TestCertificate unnamed(TestCertificate issuer, byte[]... extensions) throws GeneralSecurityException {
        return issuer.issue(Der.sequence(), TestCertificate.keys("EC", 256), extensions);
    }

    private static void verify(TestCertificate root, TestCertificate... chain) throws CertificateException {
        CertificatePathSearch.verify(Stream.of(chain).map(TestCertificate::certificate).toList(), List.of(root.certificate()), Purpose.CLIENT);
    }

    @Test
    void emptySubjectIsAcceptedAndIsNoUser() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate client = unnamed(root, HOST);
        verify(root, client);
        verify(root, unnamed(root));
        assertEquals(new CertificateNames("", List.of("a.test"), List.of()), CertificateNames.of(client.certificate()));
        assertEquals("", client.certificate().getSubjectX500Principal().getName());
    }

    @Test
    void authorityMayHaveAnEmptySubject() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        TestCertificate issuer = unnamed(root, TestCertificate.AUTHORITY);
        verify(root, issuer.issue("alice"), issuer);
        verify(issuer, unnamed(issuer, HOST));
    }

    @Test
    void pssSignatureIsVerified() throws Exception {
        TestCertificate root = TestCertificate.authority("root", TestCertificate.keys("RSA", 2048));
        Signature signature = Signature.getInstance("RSASSA-PSS");
        signature.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
        byte[] algorithm = Der.sequence(Der.oid("1.2.840.113549.1.1.10"), signature.getParameters().getEncoded());
        verify(root, root.issue(Der.sequence(), root.keys(), new TestCertificate.Signing(signature, algorithm), HOST));
    }

    @Test
    void signatureOfAnotherAuthorityIsRefused() throws Exception {
        TestCertificate client = unnamed(TestCertificate.authority("root"), HOST);
        TestCertificate other = TestCertificate.authority("root");
        assertTrue(assertThrows(CertificateException.class, () -> verify(other, client)).getMessage().contains("unknown authority"));
    }

    @Test
    void changedNameBreaksTheSignature() throws Exception {
        TestCertificate root = TestCertificate.authority("root");
        String original = new String(unnamed(root, HOST).certificate().getEncoded(), StandardCharsets.ISO_8859_1);
        X509Certificate forged = CertificateParser.parse(original.replace("a.test", "b.test").getBytes(StandardCharsets.ISO_8859_1));
        assertThrows(CertificateException.class, () -> CertificatePathSearch.verify(List.of(forged), List.of(root.certificate()), Purpose.CLIENT));
    }

    @Test
    void truncatedOrExtendedEncodingIsRefused() throws Exception {
        byte[] der = unnamed(TestCertificate.authority("root"), HOST).certificate().getEncoded();
        for (int length = 0; length <= der.length + 2; length++) {
            byte[] other = Arrays.copyOf(der, length);
            if (length != der.length) {
                assertThrows(CertificateException.class, () -> CertificateParser.parse(other));
            }
        }
    }
}
