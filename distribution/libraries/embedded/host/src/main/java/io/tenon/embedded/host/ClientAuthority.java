package io.tenon.embedded.host;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The certificate authority (CA) that signs the client certificates of one cluster. Its key is only in memory. The JDK has no API that makes certificates, so
 * this class encodes them in DER (RFC 5280, section 4.1). Callers hold the cluster's monitor.
 */
final class ClientAuthority {
    private static final String NAME = "Tenon embedded client CA";
    private static final Duration VALIDITY = Duration.ofDays(365);
    /** A certificate is valid this long before it was made, in case the machine's clock is set back. */
    private static final Duration BACKDATING = Duration.ofDays(1);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int UTF8_STRING = 0x0c;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int EXTENSIONS = 0xa3;
    private static final int LONG_LENGTH = 0x80;

    /** These are complete values in DER. */
    private static final byte[] VERSION_3 = hex("a003020102");
    private static final byte[] ECDSA_WITH_SHA256 = hex("300a06082a8648ce3d040302");
    private static final byte[] COMMON_NAME = hex("0603550403");
    /** The critical extension basicConstraints, with cA set. */
    private static final byte[] IS_AUTHORITY = hex("300f0603551d130101ff040530030101ff");
    /** The extension extendedKeyUsage, with clientAuth. */
    private static final byte[] IS_CLIENT = hex("30130603551d25040c300a06082b06010505070302");

    private final Path folder;
    private final KeyPair own = newKeys();
    private final Path certificateFile;
    private final Map<String, List<Path>> issued = new HashMap<>();

    /** @param folder exists, and is removed with the cluster */
    ClientAuthority(Path folder) throws IOException {
        this.folder = folder;
        certificateFile = write("CERTIFICATE", sign(NAME, own.getPublic(), 1, IS_AUTHORITY));
    }

    /** The PEM file for {@code --trusted-ca-file}. */
    Path certificateFile() {
        return certificateFile;
    }

    /** @return the PEM files of the certificate and of its key, which are the same at each call with this name */
    List<Path> issue(String commonName) throws IOException {
        if (!issued.containsKey(commonName)) {
            KeyPair keys = newKeys();
            issued.put(commonName, List.of(write("CERTIFICATE", sign(commonName, keys.getPublic(), issued.size() + 2, IS_CLIENT)),
                    write("PRIVATE KEY", keys.getPrivate().getEncoded())));
        }
        return issued.get(commonName);
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException failure) {
            throw new IllegalStateException("cannot make a key: " + failure.getMessage(), failure);
        }
    }

    private byte[] sign(String commonName, PublicKey key, int serialNumber, byte[] extension) {
        Instant now = Instant.now();
        byte[] validity = der(SEQUENCE, text(GENERALIZED_TIME, TIME.format(now.minus(BACKDATING))), text(GENERALIZED_TIME, TIME.format(now.plus(VALIDITY))));
        byte[] signed = der(SEQUENCE, VERSION_3, der(INTEGER, BigInteger.valueOf(serialNumber).toByteArray()), ECDSA_WITH_SHA256, name(NAME), validity,
                name(commonName), key.getEncoded(), der(EXTENSIONS, der(SEQUENCE, extension)));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(own.getPrivate());
            signature.update(signed);
            // The first byte of a bit string counts its unused bits.
            return der(SEQUENCE, signed, ECDSA_WITH_SHA256, der(BIT_STRING, new byte[1], signature.sign()));
        } catch (GeneralSecurityException failure) {
            throw new IllegalStateException("cannot sign a certificate: " + failure.getMessage(), failure);
        }
    }

    /** Only its owner may read a temporary file. The file's name does not contain the common name, which may be any text. */
    private Path write(String label, byte[] content) throws IOException {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(Files.createTempFile(folder, "client-", ".pem"), "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n");
    }

    private static byte[] name(String commonName) {
        return der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, text(UTF8_STRING, commonName))));
    }

    private static byte[] text(int tag, String text) {
        return der(tag, text.getBytes(StandardCharsets.UTF_8));
    }

    /** One value: its tag, its length in as few bytes as possible, and its parts. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        var value = new ByteArrayOutputStream();
        value.write(tag);
        if (length < LONG_LENGTH) {
            value.write(length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            value.write(LONG_LENGTH | lengthBytes);
            for (int at = lengthBytes - 1; at >= 0; at--) {
                value.write(length >> at * Byte.SIZE);
            }
        }
        Stream.of(parts).forEach(value::writeBytes);
        return value.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
