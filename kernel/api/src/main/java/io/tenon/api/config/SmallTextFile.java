package io.tenon.api.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads a short text file that a person wrote, as editors and shells of any system save it (ADR 62). Any thread may call it. */
public final class SmallTextFile {
    private static final int MAX_BYTES = 64 << 10;
    private static final String BYTE_ORDER_MARK = "\ufeff";
    /** A control, format or separator character. A plain space counts only at either end. */
    private static final Pattern INVISIBLE = Pattern.compile("\\A | \\z|[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

    private SmallTextFile() {
    }

    /**
     * The text of a file of at most 64 KiB, as {@link #decode} reads it. Blocks on the disk.
     *
     * @throws IOException the message names the file and the cause
     */
    public static String read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException missing) {
            throw new IOException(file + ": no such file", missing);
        } catch (AccessDeniedException denied) {
            throw new IOException(file + ": permission denied", denied);
        } catch (IOException failure) {
            throw new IOException(file + ": " + failure.getMessage(), failure);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException(file + ": has more than " + (MAX_BYTES >> 10) + " KiB");
        }
        try {
            return decode(bytes);
        } catch (EncodingException malformed) {
            throw new IOException(file + ": line " + malformed.line() + ": " + malformed.getMessage(), malformed);
        }
    }

    /**
     * The text of bytes in UTF-8, or in UTF-16 with a byte order mark. The mark is dropped. For callers that read the bytes themselves, with their own limit
     * and errors.
     *
     * @throws EncodingException the bytes are malformed in their encoding, or contain the character zero, as UTF-16 without a mark does
     */
    public static String decode(byte[] bytes) throws EncodingException {
        // The mark of UTF-16 consists of 0xfe and 0xff, which never occur in UTF-8. The JDK's decoder takes the order of the bytes from it.
        Charset charset = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        CoderResult result = charset.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true);
        String text = decoded.flip().toString();
        int zero = text.indexOf('\0');
        if (zero >= 0) {
            throw new EncodingException("has a zero byte, as UTF-16 without a byte order mark does", text.substring(0, zero));
        }
        if (result.isError()) {
            throw new EncodingException("has a character that is not " + charset, text);
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /**
     * Names the last character of a typed value that an editor does not show, for a warning: "the invisible character SPACE at its end". The result contains
     * no visible character of the value and no position, so the value may be a secret.
     */
    public static Optional<String> invisibleCharacter(String value) {
        return INVISIBLE.matcher(value).results().reduce((_, later) -> later)
                .map(found -> "the invisible character " + Character.getName(found.group().codePointAt(0))
                        + (found.end() == value.length() ? " at its end" : found.start() == 0 ? " at its start" : ""));
    }

    /** Bytes are no text. The message says what to do, and contains nothing of the bytes. */
    public static final class EncodingException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int line;

        private EncodingException(String cause, String textBefore) {
            super(cause + "; save the file in UTF-8");
            line = 1 + (int) textBefore.chars().filter(each -> each == '\n').count();
        }

        /** The line of the first malformed character, counted from 1. */
        public int line() {
            return line;
        }
    }
}
