package io.tenon.backup.archive;

import io.tenon.api.config.SmallTextFile;
import io.tenon.tls.NativeCrypto;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The key of an encrypted backup. Each object has a key of its own, which is derived from this one. Thread-safe. */
public final class BackupKey {
    private static final Logger LOG = LoggerFactory.getLogger(BackupKey.class);
    private static final int KEY_BYTES = 32;
    private static final int MAX_FILE_BYTES = 1_024;
    private static final int ID_BYTES = 4;
    private static final int TAG_BITS = 128;
    private static final int NONCE_BYTES = 12;

    private final byte[] secret;

    private BackupKey(byte[] secret) {
        this.secret = secret;
    }

    /**
     * Reads a file with 32 bytes: as they are, as hexadecimal digits, or in Base64.
     *
     * @throws IOException the message names the file and the cause, and nothing of its content
     */
    public static BackupKey read(Path file) throws IOException {
        byte[] content;
        try (InputStream stream = Files.newInputStream(file)) {
            content = stream.readNBytes(MAX_FILE_BYTES);
        } catch (IOException unreadable) {
            throw new IOException("the key file " + file + " cannot be read: " + FailureText.of(unreadable), unreadable);
        }
        if (content.length == KEY_BYTES) {
            // A typed phrase may have this length by its line end. A copy of its visible characters then decrypts nothing. Random bytes are no UTF-8.
            Optional.of(new String(content, StandardCharsets.UTF_8)).filter(typed -> typed.indexOf('\ufffd') < 0).flatMap(SmallTextFile::invisibleCharacter)
                    .ifPresent(found -> LOG.warn("the key in {} is read with {}; keep an exact copy of the file", file, found));
            return new BackupKey(content);
        }
        String text;
        try {
            text = SmallTextFile.decode(content).replaceAll("[\\s\\p{Z}\\p{Cf}]", "");
        } catch (SmallTextFile.EncodingException malformed) {
            // The advice to save the file in UTF-8 would destroy a binary key.
            throw new IOException(notAKey(file) + ". It has " + Files.size(file) + " bytes, which are no text in UTF-8; a line end counts too", malformed);
        }
        if (text.matches("[0-9a-fA-F]{64}")) {
            return new BackupKey(HexFormat.of().parseHex(text));
        }
        if (text.matches("[-\\w+/]{43}=?")) {
            return new BackupKey(Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
        }
        throw new IOException(notAKey(file) + "; \"openssl rand -hex 32\" makes a key");
    }

    private static String notAKey(Path file) {
        return "the key file " + file + " must have 32 random bytes, as they are or in hexadecimal or Base64";
    }

    /** Names the key without revealing it. */
    public String id() {
        return HexFormat.of().formatHex(derive(new byte[KEY_BYTES], "tenon backup key id"), 0, ID_BYTES);
    }

    /** AES-256-GCM for one object. The salt is random, so no key is used twice, and the nonce may be constant. */
    Cipher cipher(int mode, byte[] salt) throws GeneralSecurityException {
        NativeCrypto.install();
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(derive(salt, "tenon backup object"), "AES"), new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]));
        return cipher;
    }

    private byte[] derive(byte[] salt, String purpose) {
        try {
            return KDF.getInstance("HKDF-SHA256").deriveData(HKDFParameterSpec.ofExtract().addIKM(secret).addSalt(salt)
                    .thenExpand(purpose.getBytes(StandardCharsets.US_ASCII), KEY_BYTES));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java lacks HKDF with SHA-256", missing);
        }
    }
}
