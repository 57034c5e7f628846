package io.tenon.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads certificates, keys and revocation lists out of PEM files, keys in each of the forms that Go reads. It is the server's only reader of PEM. Any thread
 * may call it.
 */
public final class Pem {
    private static final Logger LOG = LoggerFactory.getLogger(Pem.class);
    /** Matches a block, or a line that is a comment, so that no block begins in such a line. */
    private static final Pattern BLOCK = Pattern.compile("(?m)^[\\h\\ufeff]*+(?:#|;|//).*|-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");
    private static final Pattern BLANK = Pattern.compile("[\\h\\v]");
    private static final int MOST_BYTES = 64 << 20;
    private static final byte[] RSA = Der.sequence(Der.oid("1.2.840.113549.1.1.1"), Der.value(0x05));
    private static final byte[] EC = Der.oid("1.2.840.10045.2.1");
    private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

    private Pem() {
    }

    /** The content of one block. As in Go, the structure of a key tells its form, and the label does not. Immutable. */
    public static final class Block {
        private final String label;
        private final byte[] der;

        private Block(String label, byte[] der) {
            this.label = label;
            this.der = der;
        }

        /** The words after {@code BEGIN}. */
        public String label() {
            return label;
        }

        /** True if the label is that of a certificate. */
        public boolean isCertificate() {
            return label.equals("CERTIFICATE");
        }

        /** Reads the block as a certificate. */
        public X509Certificate certificate() throws CertificateException {
            return CertificateParser.parse(der);
        }

        /** Reads the block as a private key in the form of PKCS #8, PKCS #1 (RSA) or SEC 1 (EC). */
        public PrivateKey privateKey() throws GeneralSecurityException {
            var spec = new PKCS8EncodedKeySpec(pkcs8());
            return key(factory -> factory.generatePrivate(spec));
        }

        /** Reads the block as a certificate, or as a public key in the form of X.509 or PKCS #1 (RSA). */
        public PublicKey publicKey() throws GeneralSecurityException {
            if (isCertificate()) {
                return certificate().getPublicKey();
            }
            return publicKeyOf(tagOfPart(der, 0) == Der.INTEGER ? Der.sequence(RSA, Der.bits(der)) : der);
        }

        /** Reads the block as a private key, and returns the public key that it contains. Keys of RSA always have one, and those of EC usually. */
        public PublicKey publicKeyOfPrivateKey() throws GeneralSecurityException {
            PrivateKey key = privateKey();
            if (key instanceof RSAPrivateCrtKey rsa) {
                return KeyFactory.getInstance("RSA").generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
            }
            byte[] point = Der.find(Der.find(pkcs8(), Der.OCTET_STRING), Der.EXPLICIT | 1);
            if (point.length == 0) {
                throw new InvalidKeySpecException("the private key does not contain the public key, which has to be given too");
            }
            return publicKeyOf(Der.sequence(Der.sequence(Der.find(pkcs8(), Der.SEQUENCE)), point));
        }

        /** The JDK reads only PKCS #8, which is an envelope around the older forms. The part after the version tells them apart. */
        private byte[] pkcs8() {
            return switch (tagOfPart(der, 1)) {
                case Der.INTEGER -> wrap(RSA, der);
                // The curve is inside, where this form has it, and outside, where the other one wants it.
                case Der.OCTET_STRING -> wrap(Der.sequence(EC, Der.find(der, Der.EXPLICIT)), der);
                default -> der;
            };
        }
    }

    private interface KeyReader<K> {
        K read(KeyFactory factory) throws InvalidKeySpecException;
    }

    /** All certificates of a file, in its order. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        try {
            for (Block block : blocks(read(file))) {
                if (block.isCertificate()) {
                    all.add(block.certificate());
                }
            }
        } catch (CertificateException e) {
            throw new TlsException("x509: malformed certificate in " + file + ": " + e.getMessage(), e);
        }
        if (all.isEmpty()) {
            throw new TlsException("tls: failed to find any PEM data in certificate input (" + file + ")");
        }
        return all;
    }

    /** The certificates of a file that may have none, without those that are malformed. */
    static List<X509Certificate> readableCertificates(Path file) throws IOException {
        List<X509Certificate> readable = new ArrayList<>();
        for (Block block : blocks(read(file))) {
            try {
                if (block.isCertificate()) {
                    readable.add(block.certificate());
                }
            } catch (CertificateException malformed) {
                LOG.warn("skipped a malformed certificate file={} error=\"{}\"", file, malformed.getMessage());
            }
        }
        return readable;
    }

    /** The first key of a file. */
    public static PrivateKey privateKey(Path file) throws IOException {
        String text = text(read(file));
        Block block = blocks(text).stream().filter(each -> each.label().endsWith("PRIVATE KEY") && !each.label().startsWith("ENCRYPTED")).findFirst()
                .orElseThrow(() -> new TlsException(text.contains("ENCRYPTED") ? "tls: the private key in " + file + " is encrypted; save it without a password"
                        : "tls: failed to find any PEM data in key input (" + file + ")"));
        try {
            return block.privateKey();
        } catch (GeneralSecurityException malformed) {
            throw new TlsException("tls: failed to parse private key (" + file + ")", malformed);
        }
    }

    /** The tag of one part of a sequence; 0 without that part. */
    private static int tagOfPart(byte[] sequence, int index) {
        return Der.values(sequence).stream().limit(1).flatMap(whole -> whole.parts().stream()).skip(index).map(Der.Value::tag).findFirst().orElse(0);
    }

    private static byte[] wrap(byte[] algorithm, byte[] key) {
        return Der.sequence(Der.integer(BigInteger.ZERO), algorithm, Der.value(Der.OCTET_STRING, key));
    }

    private static PublicKey publicKeyOf(byte[] x509) throws GeneralSecurityException {
        return key(factory -> factory.generatePublic(new X509EncodedKeySpec(x509)));
    }

    private static <K> K key(KeyReader<K> reader) throws GeneralSecurityException {
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return reader.read(KeyFactory.getInstance(algorithm));
            } catch (InvalidKeySpecException other) {
                // A key of another kind: try the next one.
            }
        }
        throw new InvalidKeySpecException("the key is none of " + String.join(", ", KEY_ALGORITHMS));
    }

    /** A revocation list, in PEM or bare. */
    static X509CRL revocations(Path file) throws IOException {
        try {
            return (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(read(file)));
        } catch (GeneralSecurityException e) {
            throw new TlsException("x509: malformed revocation list " + file + ": " + e.getMessage(), e);
        }
    }

    /** One block in the form of a PEM file. */
    static String format(String label, byte[] der) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
    }

    /**
     * The blocks of a text, in its order. As in Go, text outside of blocks is ignored, and so is a block that has no end, is not Base64, or begins in
     * a comment line. Blank space within a block does not count.
     */
    public static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        for (Matcher found = BLOCK.matcher(text); found.find();) {
            if (found.group(1) == null) {
                continue;
            }
            try {
                blocks.add(new Block(found.group(1), Base64.getDecoder().decode(BLANK.matcher(found.group(2)).replaceAll(""))));
            } catch (IllegalArgumentException malformed) {
                LOG.warn("skipped a PEM block that is not Base64 label=\"{}\" error=\"{}\"", found.group(1), malformed.getMessage());
            }
        }
        return blocks;
    }

    /** The {@linkplain #blocks(String) blocks} of a file's content, which may have any bytes outside of them. */
    public static List<Block> blocks(byte[] content) {
        return blocks(text(content));
    }

    /** The byte order mark of UTF-16 consists of 0xfe and 0xff, which never occur in UTF-8. */
    private static String text(byte[] content) {
        return new String(content, content.length > 1 && (content[0] & content[1] & 0xfe) == 0xfe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    }

    private static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MOST_BYTES + 1);
            if (bytes.length > MOST_BYTES) {
                throw new TlsException("open " + file + ": larger than 64 MiB, which no certificate, key or revocation list is");
            }
            return bytes;
        } catch (TlsException tooLarge) {
            throw tooLarge;
        } catch (NoSuchFileException e) {
            throw new TlsException("open " + file + ": no such file or directory", e);
        } catch (IOException e) {
            throw new TlsException("open " + file + ": " + e.getMessage(), e);
        }
    }
}
