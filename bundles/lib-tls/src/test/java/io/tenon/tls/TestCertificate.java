package io.tenon.tls;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;

/**
 * A certificate with any extensions, made byte by byte, so that it can also be a wrong one. It is valid for a day. Without extensions it
 * is of version 1, which has none.
 *
 * @param subject its encoded name
 */
record TestCertificate(X509Certificate certificate, KeyPair keys, byte[] subject) {
    static final byte[] AUTHORITY = Der.critical("2.5.29.19", Der.sequence(Der.value(Der.BOOLEAN, new byte[] {-1})));
    private static final byte[] SHA256_ECDSA = Der.sequence(Der.oid("1.2.840.10045.4.3.2"));
    private static final byte[] SHA256_RSA = Der.sequence(Der.oid("1.2.840.113549.1.1.11"), Der.value(0x05));
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    /** An authority that has signed itself. */
    static TestCertificate authority(String name, byte[]... extensions) throws GeneralSecurityException {
        return authority(name, keys("EC", 256), extensions);
    }

    static TestCertificate authority(String name, KeyPair keys, byte[]... extensions) throws GeneralSecurityException {
        byte[] subject = name(Der.UTF8_STRING, name);
        byte[][] all = Arrays.copyOf(extensions, extensions.length + 1);
        all[extensions.length] = AUTHORITY;
        return new TestCertificate(null, keys, subject).issue(subject, keys, all);
    }

    static KeyPair keys(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    /** A name with this common name, whose text is of this type. */
    static byte[] name(int type, String commonName) {
        return Der.sequence(Der.value(Der.SET, Der.sequence(Der.oid("2.5.4.3"), Der.text(type, commonName))));
    }

    /** The same authority under another encoding of its name. */
    TestCertificate as(byte[] name) {
        return new TestCertificate(certificate, keys, name);
    }

    /** Signed by this one. */
    TestCertificate issue(String name, byte[]... extensions) throws GeneralSecurityException {
        return issue(name(Der.UTF8_STRING, name), keys("EC", 256), extensions);
    }

    TestCertificate issue(byte[] name, KeyPair newKeys, byte[]... extensions) throws GeneralSecurityException {
        boolean isRsa = keys.getPrivate().getAlgorithm().equals("RSA");
        Signature signature = Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSA");
        return issue(name, newKeys, new Signing(signature, isRsa ? SHA256_RSA : SHA256_ECDSA), extensions);
    }

    /** How a certificate is signed, and how this is written. */
    record Signing(Signature signature, byte[] algorithm) {
    }

    TestCertificate issue(byte[] name, KeyPair newKeys, Signing signing, byte[]... extensions) throws GeneralSecurityException {
        Instant now = Instant.now();
        boolean isVersion1 = extensions.length == 0;
        byte[] signed = Der.sequence(isVersion1 ? new byte[0] : Der.value(Der.EXPLICIT, Der.integer(BigInteger.TWO)),
                Der.integer(BigInteger.valueOf(System.nanoTime())), signing.algorithm(), subject,
                Der.sequence(time(now.minus(12, ChronoUnit.HOURS)), time(now.plus(12, ChronoUnit.HOURS))), name, newKeys.getPublic().getEncoded(),
                isVersion1 ? new byte[0] : Der.value(Der.EXPLICIT | 3, Der.sequence(extensions)));
        signing.signature().initSign(keys.getPrivate());
        signing.signature().update(signed);
        byte[] whole = Der.sequence(signed, signing.algorithm(), Der.bits(signing.signature().sign()));
        return new TestCertificate(CertificateParser.parse(whole), newKeys, name);
    }

    private static byte[] time(Instant instant) {
        return Der.value(Der.GENERALIZED_TIME, TIME.format(instant).getBytes(StandardCharsets.US_ASCII));
    }
}
