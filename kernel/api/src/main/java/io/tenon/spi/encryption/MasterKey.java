package io.tenon.spi.encryption;

import io.tenon.api.config.SmallTextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The 32 secret bytes that an operator keeps, for a member or for a backup. They encrypt nothing themselves: each use derives its own key. Thread-safe. */
public final class MasterKey {
    private static final Logger LOG = LoggerFactory.getLogger(MasterKey.class);
    private static final int KEY_BYTES = 32;
    private static final int MAX_FILE_BYTES = 1_024;
    private static final int ID_BYTES = 4;

    private final byte[] secret;

    private MasterKey(byte[] secret) {
        this.secret = secret;
    }

    /**
     * The key with a copy of these bytes.
     *
     * @throws IllegalArgumentException they are not 32
     */
    public static MasterKey of(byte[] secret) {
        if (secret.length != KEY_BYTES) {
            throw new IllegalArgumentException("a key must have " + KEY_BYTES + " bytes, and this one has " + secret.length);
        }
        return new MasterKey(secret.clone());
    }

    /**
     * Reads a file with 32 bytes: as they are, as hexadecimal digits, or in Base64.
     *
     * @throws IOException the message names the file and the cause, and nothing of its content
     */
    public static MasterKey read(Path file) throws IOException {
        byte[] content;
        try (InputStream stream = Files.newInputStream(file)) {
            content = stream.readNBytes(MAX_FILE_BYTES);
        } catch (IOException unreadable) {
            throw new IOException("the key file " + file + " cannot be read: " + switch (unreadable) {
                case NoSuchFileException _ -> file + " does not exist";
                case AccessDeniedException _ -> "the user " + System.getProperty("user.name") + " has no permission for " + file;
                default -> unreadable.getMessage();
            }, unreadable);
        }
        if (content.length == KEY_BYTES) {
            // A typed phrase may have this length by its line end. A copy of its visible characters then decrypts nothing. Random bytes are no UTF-8.
            Optional.of(new String(content, StandardCharsets.UTF_8)).filter(typed -> typed.indexOf('\ufffd') < 0).flatMap(SmallTextFile::invisibleCharacter)
                    .ifPresent(found -> LOG.warn("the key in {} is read with {}; keep an exact copy of the file", file, found));
            return new MasterKey(content);
        }
        String text;
        try {
            text = SmallTextFile.decode(content).replaceAll("[\\s\\p{Z}\\p{Cf}]", "");
        } catch (SmallTextFile.EncodingException malformed) {
            // The advice to save the file in UTF-8 would destroy a binary key.
            throw new IOException(notAKey(file) + ". It has " + Files.size(file) + " bytes, which are no text in UTF-8; a line end counts too", malformed);
        }
        if (text.matches("[0-9a-fA-F]{64}")) {
            return new MasterKey(HexFormat.of().parseHex(text));
        }
        if (text.matches("[-\\w+/]{43}=?")) {
            return new MasterKey(Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
        }
        throw new IOException(notAKey(file) + "; \"openssl rand -hex 32\" makes a key");
    }

    private static String notAKey(Path file) {
        return "the key file " + file + " must have 32 random bytes, as they are or in hexadecimal or Base64";
    }

    /** Eight hexadecimal digits that name the key without revealing it. */
    public String id() {
        return HexFormat.of().formatHex(derive(new byte[KEY_BYTES], "tenon backup key id"), 0, ID_BYTES);
    }

    /** A key of 32 bytes, by HKDF with SHA-256. Keys of different salts or purposes are independent. */
    public byte[] derive(byte[] salt, String purpose) {
        try {
            return KDF.getInstance("HKDF-SHA256").deriveData(HKDFParameterSpec.ofExtract().addIKM(secret).addSalt(salt)
                    .thenExpand(purpose.getBytes(StandardCharsets.US_ASCII), KEY_BYTES));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java lacks HKDF with SHA-256", missing);
        }
    }
}
