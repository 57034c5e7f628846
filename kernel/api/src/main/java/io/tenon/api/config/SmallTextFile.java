package io.tenon.api.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a short text file that a flag names, as editors and shells of any system save it. */
public final class SmallTextFile {
    private static final int MAX_BYTES = 64 << 10;

    private SmallTextFile() {
    }

    /**
     * The text of a file in UTF-8, or in UTF-16 with a byte order mark, without such a mark. Blocks on the disk.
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
        int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << Byte.SIZE | (bytes[1] & 0xff);
        Charset charset = mark == 0xfffe || mark == 0xfeff ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        try {
            String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.indexOf('\0') < 0) {
                return text.startsWith("\ufeff") ? text.substring(1) : text;
            }
        } catch (CharacterCodingException noText) {
            throw new IOException(file + ": is not text in UTF-8", noText);
        }
        throw new IOException(file + ": is not text in UTF-8");
    }
}
