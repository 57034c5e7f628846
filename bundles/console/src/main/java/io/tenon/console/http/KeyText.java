package io.tenon.console.http;

import com.google.protobuf.ByteString;
import io.tenon.commands.KeyPattern;
import java.util.HexFormat;

/**
 * Keys as text that people can read and type, without loss. Visible characters in UTF-8 stay as they are, a backslash is doubled, and any other byte is
 * {@code \xNN}. So two keys that differ in a control character or in the direction of writing do not look the same.
 */
public final class KeyText {
    private static final HexFormat HEX = HexFormat.of();
    private static final int LONGEST_CHARACTER = 4;

    private KeyText() {
    }

    public static String of(ByteString key) {
        StringBuilder text = new StringBuilder(key.size());
        for (int at = 0; at < key.size();) {
            int lead = key.byteAt(at) & 0xff;
            if (lead >= ' ' && lead < 0x7f) {
                text.append(lead == '\\' ? "\\" : "").append((char) lead);
                at++;
                continue;
            }
            int length = Math.clamp(Integer.numberOfLeadingZeros(~lead << 24), 1, LONGEST_CHARACTER);
            ByteString character = key.substring(at, Math.min(key.size(), at + length));
            if (character.isValidUtf8() && isVisible(character.toStringUtf8().codePointAt(0))) {
                text.append(character.toStringUtf8());
                at += length;
            } else {
                text.append("\\x").append(HEX.toHexDigits((byte) lead));
                at++;
            }
        }
        return text.toString();
    }

    private static boolean isVisible(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED, Character.SPACE_SEPARATOR, Character.LINE_SEPARATOR,
                 Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    /** A backslash that begins no escape stands for itself, as people type it. */
    public static ByteString parse(String text) {
        return KeyPattern.key(text);
    }
}
