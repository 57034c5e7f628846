package io.tenon.commands;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A prefix of keys as an operator types it. A folder named {@code *} stands for one or more folders, and {@code \xNN} for a byte. Immutable.
 *
 * @param parts the bytes before, between and behind the wildcards; each but the last ends with a slash
 */
public record KeyPattern(List<ByteString> parts) {
    private static final String PLAIN = "/._:@+,-";

    public KeyPattern {
        parts = List.copyOf(parts);
    }

    /** Every text is a pattern. */
    public static KeyPattern parse(String text) {
        return new KeyPattern(Arrays.stream(text.split("(?<=/)\\*(?=/)", -1)).map(KeyPattern::key).toList());
    }

    /** The bytes of a key without wildcards. Two backslashes are one, and a backslash that begins no escape stands for itself. */
    public static ByteString key(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        var key = new ByteArrayOutputStream(bytes.length);
        for (int at = 0; at < bytes.length;) {
            boolean escapes = bytes[at] == '\\' && at + 1 < bytes.length;
            if (escapes && bytes[at + 1] == 'x' && at + 3 < bytes.length && HexFormat.isHexDigit(bytes[at + 2]) && HexFormat.isHexDigit(bytes[at + 3])) {
                key.write(HexFormat.fromHexDigit(bytes[at + 2]) << 4 | HexFormat.fromHexDigit(bytes[at + 3]));
                at += 4;
            } else {
                key.write(bytes[at]);
                at += escapes && bytes[at + 1] == '\\' ? 2 : 1;
            }
        }
        return ByteString.copyFrom(key.toByteArray());
    }

    /** A word that {@link #key} reads as these bytes. It has no character with a meaning in the shell, and is not taken for an option. */
    public static String word(ByteString key) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < key.size(); at++) {
            byte one = key.byteAt(at);
            boolean isPlain = one > 0 && (Character.isLetterOrDigit(one) || PLAIN.indexOf(one) >= 0) && (at > 0 || one != '-');
            text.append(isPlain ? Character.toString(one) : "\\x" + HexFormat.of().toHexDigits(one));
        }
        return text.toString();
    }

    /** Whether a key begins with this pattern. */
    public boolean matches(ByteString key) {
        if (!key.startsWith(parts.getFirst())) {
            return false;
        }
        int at = parts.getFirst().size();
        for (ByteString part : parts.subList(1, parts.size())) {
            do {
                at++;
            } while (at < key.size() && (key.byteAt(at) != '/' || !key.substring(at).startsWith(part)));
            if (at >= key.size()) {
                return false;
            }
            at += part.size();
        }
        return true;
    }
}
