package io.tenon.edge.json.proto;

import io.tenon.api.text.JsonStrings;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** A buffer for JSON output. It hands its bytes over without a copy, and is used once. */
public final class JsonBuffer extends ByteArrayOutputStream {
    private static final int FIRST_BYTES = 256;

    public JsonBuffer() {
        this(FIRST_BYTES);
    }

    /** A buffer that takes this many bytes without growing. */
    public JsonBuffer(int capacityBytes) {
        super(capacityBytes);
    }

    /** Text that needs no escapes. */
    public void ascii(String text) {
        for (int at = 0; at < text.length(); at++) {
            write(text.charAt(at));
        }
    }

    /** A string in quotes. Bytes that are not UTF-8 become the replacement character. */
    public void quoted(String text) {
        write('"');
        for (byte letter : text.getBytes(StandardCharsets.UTF_8)) {
            String escape = JsonStrings.MINIMAL.escapeOf(letter);
            if (escape.isEmpty()) {
                write(letter);
            } else {
                ascii(escape);
            }
        }
        write('"');
    }

    /** Bytes in base64, padded unless their number is divisible by three. */
    void base64(byte[] bytes, int from, int count) {
        ByteBuffer encoded = Base64.getEncoder().encode(ByteBuffer.wrap(bytes, from, count));
        write(encoded.array(), 0, encoded.limit());
    }

    /** Returns everything that was written. Nothing may be written afterwards. */
    public ByteBuffer bytes() {
        return ByteBuffer.wrap(buf, 0, count);
    }
}
