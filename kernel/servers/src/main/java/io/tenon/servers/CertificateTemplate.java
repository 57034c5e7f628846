package io.tenon.servers;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The content of an X.509 certificate before it is signed (RFC 5280, section 4.1). The JDK has no API that makes certificates, and {@code tenon-bench} ships
 * this module, so a library would add several megabytes to every server.
 *
 * @param extensions each is a complete {@code Extension} in DER, and is never modified
 */
record CertificateTemplate(X500Principal subject, Instant notBefore, Instant notAfter, List<byte[]> extensions) {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int KEY_IDENTIFIER = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;
    private static final int PERMITTED_SUBTREES = 0xa0;
    private static final int EXTENSIONS = 0xa3;
    private static final int DIRECTORY_NAME = 0xa4;

    /** These constants are complete values in DER. */
    private static final byte[] VERSION_3 = hex("a003020102");
    private static final byte[] TRUE = hex("0101ff");
    private static final byte[] SUBJECT_KEY_IDENTIFIER = hex("0603551d0e");
    private static final byte[] SUBJECT_ALTERNATIVE_NAME = hex("0603551d11");
    private static final byte[] BASIC_CONSTRAINTS = hex("0603551d13");
    private static final byte[] NAME_CONSTRAINTS = hex("0603551d1e");
    private static final byte[] AUTHORITY_KEY_IDENTIFIER = hex("0603551d23");
    private static final byte[] EXTENDED_KEY_USAGE = hex("0603551d25");
    private static final byte[] SERVER_AUTH = hex("06082b06010505070301");
    private static final byte[] CLIENT_AUTH = hex("06082b06010505070302");
    private static final Map<String, byte[]> ALGORITHMS = Map.of("SHA256withECDSA", hex("300a06082a8648ce3d040302"),
            "SHA1withECDSA", hex("300906072a8648ce3d0401"), "SHA256withRSA", hex("300d06092a864886f70d01010b0500"),
            "SHA1withRSA", hex("300d06092a864886f70d0101050500"));

    private static final int KEY_IDENTIFIER_BYTES = 20;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final Instant END_OF_UTC_TIME = Instant.parse("2050-01-01T00:00:00Z");
    private static final SecureRandom SERIAL_NUMBERS = new SecureRandom();

    CertificateTemplate asAuthority() {
        return with(BASIC_CONSTRAINTS, TRUE, der(OCTET_STRING, der(SEQUENCE, TRUE)));
    }

    CertificateTemplate asServerAndClient() {
        return with(EXTENDED_KEY_USAGE, der(OCTET_STRING, der(SEQUENCE, SERVER_AUTH, CLIENT_AUTH)));
    }

    /** @param names each begins with {@code dns:}, {@code ip:} or {@code dn:} */
    CertificateTemplate withAlternativeNames(String... names) {
        byte[][] encoded = Stream.of(names).map(CertificateTemplate::generalName).toArray(byte[][]::new);
        return names.length == 0 ? this : with(SUBJECT_ALTERNATIVE_NAME, der(OCTET_STRING, der(SEQUENCE, encoded)));
    }

    /** Adds a critical name constraint that permits only the names below one that begins with {@code dns:} or {@code dn:}. */
    CertificateTemplate constrainedTo(String name) {
        return with(NAME_CONSTRAINTS, TRUE, der(OCTET_STRING, der(SEQUENCE, der(PERMITTED_SUBTREES, der(SEQUENCE, generalName(name))))));
    }

    private CertificateTemplate with(byte[]... extension) {
        return new CertificateTemplate(subject, notBefore, notAfter, Stream.concat(extensions.stream(), Stream.of(der(SEQUENCE, extension))).toList());
    }

    /**
     * Returns the certificate in DER. It has key identifiers, by which a verifier distinguishes authorities of the same name.
     *
     * @param digest {@code SHA256} or {@code SHA1}
     */
    byte[] sign(PublicKey key, X500Principal issuer, KeyPair issuerKeys, String digest) throws GeneralSecurityException {
        String algorithm = digest + (issuerKeys.getPublic().getAlgorithm().equals("RSA") ? "withRSA" : "withECDSA");
        List<byte[]> all = with(SUBJECT_KEY_IDENTIFIER, der(OCTET_STRING, der(OCTET_STRING, identifier(key))))
                .with(AUTHORITY_KEY_IDENTIFIER, der(OCTET_STRING, der(SEQUENCE, der(KEY_IDENTIFIER, identifier(issuerKeys.getPublic()))))).extensions();
        byte[] serialNumber = BigInteger.valueOf(SERIAL_NUMBERS.nextLong(1, Long.MAX_VALUE)).toByteArray();
        byte[] content = der(SEQUENCE, VERSION_3, der(INTEGER, serialNumber), ALGORITHMS.get(algorithm), issuer.getEncoded(),
                der(SEQUENCE, time(notBefore), time(notAfter)), subject.getEncoded(), key.getEncoded(), der(EXTENSIONS, der(SEQUENCE, all.toArray(byte[][]::new))));
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(issuerKeys.getPrivate());
        signature.update(content);
        // The first byte of a bit string counts its unused bits.
        return der(SEQUENCE, content, ALGORITHMS.get(algorithm), der(BIT_STRING, new byte[1], signature.sign()));
    }

    private static byte[] identifier(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), KEY_IDENTIFIER_BYTES);
    }

    private static byte[] generalName(String name) {
        String[] parts = name.split(":", 2);
        return switch (parts[0]) {
            case "dns" -> der(DNS_NAME, parts[1].getBytes(StandardCharsets.US_ASCII));
            case "ip" -> der(IP_ADDRESS, InetAddress.ofLiteral(parts[1]).getAddress());
            case "dn" -> der(DIRECTORY_NAME, new X500Principal(parts[1]).getEncoded());
            default -> throw new IllegalArgumentException("the name " + name + " does not begin with dns:, ip: or dn:");
        };
    }

    private static byte[] time(Instant instant) {
        byte[] digits = TIME.format(instant).getBytes(StandardCharsets.US_ASCII);
        return instant.isBefore(END_OF_UTC_TIME) ? der(UTC_TIME, Arrays.copyOfRange(digits, 2, digits.length)) : der(GENERALIZED_TIME, digits);
    }

    /** Encodes one value: its tag, its length in as few bytes as possible, and its parts. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        byte[] lengthBytes = BigInteger.valueOf(length).toByteArray();
        int signBytes = length > 0 && lengthBytes[0] == 0 ? 1 : 0;
        var value = new ByteArrayOutputStream();
        value.write(tag);
        if (length > Byte.MAX_VALUE) {
            value.write(0x80 | (lengthBytes.length - signBytes));
        }
        value.write(lengthBytes, signBytes, lengthBytes.length - signBytes);
        Stream.of(parts).forEach(value::writeBytes);
        return value.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
