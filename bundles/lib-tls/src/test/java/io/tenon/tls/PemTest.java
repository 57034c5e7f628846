package io.tenon.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.tls.TlsSettings.SelfMade;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files with certificates and keys as people save and damage them. */
class PemTest {
    private static final int CASES = 3_000;

    @TempDir
    private Path folder;
    private TlsSettings.Files made;

    @BeforeEach
    void makeFiles() throws IOException {
        made = SelfSignedCertificate.in(new SelfMade(folder.resolve("made"), List.of("localhost", "127.0.0.1"), 1));
    }

    @Test
    void encodingAndLineEndsOfEditorsAreAccepted() throws IOException {
        String certificate = Files.readString(made.certificate());
        List<byte[]> variants = List.of(certificate.replace("\n", "\r\n").getBytes(ISO_8859_1), ("\ufeff" + certificate).getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + certificate).getBytes(StandardCharsets.UTF_16LE), certificate.getBytes(StandardCharsets.UTF_16),
                ("  " + certificate.replace("\n", "  \n\t")).getBytes(ISO_8859_1), ("subject=O = etcd\n\n" + certificate + "\n\n").getBytes(ISO_8859_1));
        for (byte[] variant : variants) {
            Path file = Files.write(folder.resolve("variant.pem"), variant);
            assertEquals(Pem.certificates(made.certificate()), Pem.certificates(file));
        }
        String key = Files.readString(made.key());
        Path file = Files.writeString(folder.resolve("variant-key.pem"), "\ufeffBag Attributes\r\n  friendlyName: ----- a-b -----\r\n" + certificate
                + key.replace("\n", "\r\n"));
        assertEquals(Pem.privateKey(made.key()), Pem.privateKey(file), "a key beside its certificate, as PKCS #12 files are converted");
    }

    @Test
    void bytesOutsideOfBlocksAreIgnored() throws IOException {
        String parameters = Pem.format("EC PARAMETERS", Der.oid("1.3.132.0.35"));
        Path file = Files.writeString(folder.resolve("key.pem"), "\u00ff\0M\u00fcller\u00e4\n" + parameters + Files.readString(made.key()) + "\u00c3",
                ISO_8859_1);
        assertEquals(Pem.privateKey(made.key()), Pem.privateKey(file));
    }

    @Test
    void labelDoesNotDecideTheFormOfAKey() throws IOException {
        Path file = Files.writeString(folder.resolve("key.pem"), Files.readString(made.key()).replace("PRIVATE", "RSA PRIVATE"));
        assertEquals(Pem.privateKey(made.key()), Pem.privateKey(file));
    }

    @Test
    void certificateThatIsCommentedOutIsSkipped() throws IOException {
        String certificate = Files.readString(made.certificate());
        for (String comment : List.of(certificate.replaceAll("(?m)^", "# "), "#" + certificate, "# old: " + certificate.replace("\n", "") + "\n")) {
            Path file = Files.writeString(folder.resolve("two.pem"), comment + certificate);
            assertEquals(Pem.certificates(made.certificate()), Pem.certificates(file), comment);
        }
    }

    @Test
    void joinedFilesNeedNoLineEndBetweenThem() throws IOException {
        String certificate = "\ufeff" + Files.readString(made.certificate());
        assertEquals(3, Pem.blocks(certificate.strip() + certificate + certificate).size());
    }

    @Test
    void blockMayFollowOtherTextInItsLine() throws IOException {
        String certificate = Files.readString(made.certificate()).strip();
        assertEquals(2, Pem.blocks("ca.crt: \"" + certificate + "," + certificate + "\"").size());
    }

    @Test
    void utf16WithoutAMarkIsNotGuessed() throws IOException {
        assertEquals(List.of(), Pem.blocks(Files.readString(made.certificate()).getBytes(StandardCharsets.UTF_16LE)));
    }

    @Test
    void unusableFileGivesOneLineError() throws IOException {
        Path missing = folder.resolve("missing.pem");
        assertEquals("open " + missing + ": no such file or directory", complaint(missing));
        Path encrypted = Files.writeString(folder.resolve("key.pem"), "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
        assertEquals("tls: the private key in " + encrypted + " is encrypted; save it without a password", complaint(encrypted));
        Files.writeString(encrypted,
                "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,A0\n\nAAAA\n-----END RSA PRIVATE KEY-----\n");
        assertEquals("tls: the private key in " + encrypted + " is encrypted; save it without a password", complaint(encrypted));
        assertEquals("tls: failed to find any PEM data in key input (" + made.certificate() + ")", complaint(made.certificate()));
    }

    private static String complaint(Path key) {
        return assertThrows(TlsException.class, () -> Pem.privateKey(key)).getMessage();
    }

    /** Damage is reported as such, and never by another exception. */
    @Test
    void damagedFilesAreRefused() throws IOException {
        var random = new Random(7);
        int refused = 0;
        for (int number = 0; number < CASES; number++) {
            boolean key = random.nextBoolean();
            byte[] bytes = Files.readAllBytes(key ? made.key() : made.certificate());
            for (int damage = random.nextInt(1, 5); damage > 0; damage--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            Path file = Files.write(folder.resolve("damaged.pem"), random.nextInt(4) == 0 ? java.util.Arrays.copyOf(bytes, random.nextInt(bytes.length))
                    : bytes);
            try {
                if (key) {
                    Pem.privateKey(file);
                } else {
                    Pem.certificates(file);
                }
            } catch (TlsException told) {
                refused++;
            }
        }
        assertTrue(refused > CASES / 2, refused + " were refused");
    }
}
