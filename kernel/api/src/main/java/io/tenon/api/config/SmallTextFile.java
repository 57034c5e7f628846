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
import java.util.stream.IntStream;

/** Reads a short text file that a person wrote, as editors and shells of any system save it (ADR 62). Any thread may call it. */
public final class SmallTextFile {
    private static final int MAX_BYTES = 64 << 10;
    private static final String BYTE_ORDER_MARK = "\ufeff";
    /** Of UTF-16 without a byte order mark, at least one in so many bytes is zero. This tells it from random bytes, such as a binary key. */
    private static final int MAX_BYTES_PER_ZERO = 8;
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
            String text = decode(bytes);
            if (text.indexOf('\0') < 0) {
                return text;
            }
        } catch (EncodingException noText) {
            throw new IOException(file + ": is not text in UTF-8", noText);
        }
        throw new IOException(file + ": is not text in UTF-8");
    }

    /**
     * The text of bytes in UTF-8 or UTF-16, without its byte order mark. For callers that read the bytes themselves, with their own limit and errors.
     *
     * @throws EncodingException the bytes are malformed in their encoding
     */
    public static String decode(byte[] bytes) throws EncodingException {
        Charset charset = charsetOf(bytes);
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        CoderResult result = charset.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true);
        String text = decoded.flip().toString();
        if (result.isError()) {
            throw new EncodingException(charset, 1 + (int) text.chars().filter(each -> each == '\n').count());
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

    /** By the byte order mark, or by the place of the zero in a text that begins with ASCII. */
    private static Charset charsetOf(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int mark = (bytes[0] & 0xff) << Byte.SIZE | (bytes[1] & 0xff);
        if (mark == 0xfffe || mark == 0xfeff) {
            return mark == 0xfffe ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
        }
        if ((bytes[0] == 0) != (bytes[1] == 0) && hasManyZeros(bytes)) {
            return bytes[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
        }
        return StandardCharsets.UTF_8;
    }

    private static boolean hasManyZeros(byte[] bytes) {
        return IntStream.range(0, bytes.length).filter(at -> bytes[at] == 0).count() * MAX_BYTES_PER_ZERO >= bytes.length;
    }

    /** Bytes are no text. The message says what to do, and contains nothing of the bytes. */
    public static final class EncodingException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int line;

        private EncodingException(Charset charset, int line) {
            super("has a character that is not " + charset + "; save the file in UTF-8");
            this.line = line;
        }

        /** The line of the first malformed character, counted from 1. */
        public int line() {
            return line;
        }
    }
}
