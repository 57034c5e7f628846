package io.tenon.api.disk;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Seals a text file with a last line of {@code crc32c=} and the CRC-32C of all bytes before that line. Each constant is the encoding of a file. The seal
 * says nothing about the format of the body: an intact file with an unknown first line is of another release. Any thread may call it.
 */
public enum SealedText {
    /** For files in UTF-8. */
    UTF_8(StandardCharsets.UTF_8),
    /** For files with one byte for each character. */
    ISO_8859_1(StandardCharsets.ISO_8859_1);

    private static final String SEAL = "crc32c=";

    @SuppressWarnings("ImmutableEnumChecker") // A charset is immutable.
    private final Charset charset;

    SealedText(Charset charset) {
        this.charset = charset;
    }

    /** Returns the text of the file for a body, which ends with a line feed. */
    public String seal(String body) {
        return body + SEAL + checksum(body) + "\n";
    }

    /** Returns the body of a file's text, or empty if the file is damaged. */
    public Optional<String> unseal(String text) {
        String body = text.substring(0, Math.max(0, text.lastIndexOf(SEAL)));
        return text.equals(seal(body)) ? Optional.of(body) : Optional.empty();
    }

    /** Returns the CRC-32C of a text, in eight hexadecimal digits. */
    public String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(charset));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
