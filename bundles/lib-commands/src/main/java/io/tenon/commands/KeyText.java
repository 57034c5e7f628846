package io.tenon.commands;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one way in which keys are shown, typed and searched, without loss. Visible text in UTF-8 stays as it is, and any other byte is {@code \xNN}. So a control
 * character, an invisible one or a change of the direction of writing cannot disguise a key.
 *
 * <p>A backslash stands for itself, unless it begins such an escape: then it is written {@code \x5c}. ASCII letters and digits have no escape, so
 * {@code \x41} is text. The console's {@code key-text.js} searches by the same rule, and {@code key-texts.tsv} has the cases for both.
 */
public final class KeyText {
    private static final String ESCAPED_BYTE = "x(?!3[0-9]|[46][1-9a-fA-F]|[57][0-9aA])([0-9a-fA-F]{2})";
    private static final Pattern ESCAPE = Pattern.compile("\\\\" + ESCAPED_BYTE);
    /** Visible characters that a reader would get wrong: a backslash that seems to begin an escape, and a space at either end. */
    private static final Pattern MISLEADING = Pattern.compile("\\\\(?=" + ESCAPED_BYTE + ")|\\A[ \\u3000]|[ \\u3000]\\z");
    /** A byte that is not part of a UTF-8 character is decoded as this surrogate plus its value, as in Python's "surrogateescape". */
    private static final int STRAY_BYTES = 0xdc00;
    private static final int IDEOGRAPHIC_SPACE = 0x3000;
    private static final int ZERO_WIDTH_NON_JOINER = 0x200c;
    private static final int ZERO_WIDTH_JOINER = 0x200d;
    private static final int EMOJI_SELECTOR = 0xfe0f;
    private static final int KEYCAP = 0x20e3;
    /** Letters, marks and symbols without a shape: fillers, variation selectors, and the empty Braille pattern. */
    private static final Pattern BLANK =
            Pattern.compile("[\\u034f\\u115f\\u1160\\u17b4\\u17b5\\u180b-\\u180f\\u2800\\u3164\\ufe00-\\ufe0f\\uffa0\\x{e0100}-\\x{e01ef}]");
    /** The Arabic letters that connect to the next one. */
    private static final Pattern CONNECTING =
            Pattern.compile("[\\u0626\\u0628\\u062a-\\u062e\\u0633-\\u0647\\u0649\\u064a\\u0678-\\u0687\\u069a-\\u06bf\\u06c1\\u06c2\\u06cc\\u06ce\\u06d0\\u06d1]");
    /** The signs of Indic scripts after which a joiner selects the form of a conjunct. */
    private static final Pattern VIRAMA = Pattern.compile("[\\u094d\\u09cd\\u0a4d\\u0acd\\u0b4d\\u0bcd\\u0c4d\\u0ccd\\u0d4d\\u0dca]");

    private KeyText() {
    }

    /** The text that {@link #parse} reads as this key. */
    public static String of(ByteString key) {
        return replaceHidden(MISLEADING.matcher(decode(key)).replaceAll(found -> Matcher.quoteReplacement(escape(found.group()))), KeyText::escape);
    }

    /** Every text is a key. A hidden character may also be typed as itself. */
    public static ByteString parse(String text) {
        var key = new ByteArrayOutputStream(text.length());
        int end = 0;
        for (Matcher escape = ESCAPE.matcher(text); escape.find(); end = escape.end()) {
            key.writeBytes(text.substring(end, escape.start()).getBytes(StandardCharsets.UTF_8));
            key.write(HexFormat.fromHexDigits(escape.group(1)));
        }
        key.writeBytes(text.substring(end).getBytes(StandardCharsets.UTF_8));
        return ByteString.copyFrom(key.toByteArray());
    }

    /** Whether a key has this part, in upper or lower case. */
    public static boolean contains(ByteString key, ByteString part) {
        return decode(key).toLowerCase(Locale.ROOT).contains(decode(part).toLowerCase(Locale.ROOT));
    }

    /** The first bytes of a key or value. They end before a character that does not fit. */
    public static ByteString beginning(ByteString bytes, int maxBytes) {
        int end = Math.min(bytes.size(), maxBytes);
        // A character has up to three bytes of the form 10xxxxxx after its first one.
        while (end < bytes.size() && end > Math.max(0, maxBytes - 3) && (bytes.byteAt(end) & 0xc0) == 0x80) {
            end--;
        }
        return bytes.substring(0, end);
    }

    /** The beginning of a value on one line, for reading only: white space becomes single spaces. */
    public static String preview(ByteString value, int maxBytes) {
        return replaceHidden(decode(beginning(value, maxBytes)).replaceAll("[ \t\r\n]+", " "), KeyText::escape);
    }

    /** Replaces each character that a terminal obeys, or that a reader cannot see or tell from a space. */
    public static String replaceHidden(String text, UnaryOperator<String> replacement) {
        StringBuilder shown = new StringBuilder(text.length());
        int before = 0;
        for (int at = 0; at < text.length();) {
            int character = text.codePointAt(at);
            at += Character.charCount(character);
            if (isVisible(character) || changesShape(before, character, at < text.length() ? text.codePointAt(at) : 0)) {
                shown.appendCodePoint(character);
            } else {
                shown.append(replacement.apply(Character.toString(character)));
            }
            before = character;
        }
        return shown.toString();
    }

    /** The bytes of one character, each as {@code \xNN}. */
    public static String escape(String character) {
        int stray = character.codePointAt(0) - STRAY_BYTES;
        return HexFormat.of().withPrefix("\\x").formatHex(stray >= 0 && stray <= 0xff ? new byte[] {(byte) stray} : character.getBytes(StandardCharsets.UTF_8));
    }

    private static String decode(ByteString bytes) {
        if (bytes.isValidUtf8()) {
            return bytes.toStringUtf8();
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer rest = bytes.asReadOnlyByteBuffer();
        CharBuffer text = CharBuffer.allocate(bytes.size());
        while (decoder.decode(rest, text, true).isError()) {
            text.put((char) (STRAY_BYTES + Byte.toUnsignedInt(rest.get())));
        }
        return text.flip().toString();
    }

    private static boolean isVisible(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED, Character.SURROGATE, Character.LINE_SEPARATOR,
                 Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> character == ' ' || character == IDEOGRAPHIC_SPACE;
            default -> character < 0x80 || !is(BLANK, character);
        };
    }

    /** Whether an invisible character shows in the shape of its neighbours, as in Persian words and composed emoji. Compare RFC 5892, appendix A. */
    private static boolean changesShape(int before, int character, int after) {
        return switch (character) {
            case ZERO_WIDTH_NON_JOINER -> is(VIRAMA, before)
                    || is(CONNECTING, before) && Character.isLetter(after) && Character.UnicodeScript.of(after) == Character.UnicodeScript.ARABIC;
            case ZERO_WIDTH_JOINER -> is(VIRAMA, before) || Character.isExtendedPictographic(after)
                    && (Character.isExtendedPictographic(before) || Character.isEmojiModifier(before) || before == EMOJI_SELECTOR);
            case EMOJI_SELECTOR -> after == KEYCAP || Character.isExtendedPictographic(before) && !Character.isEmojiPresentation(before);
            default -> false;
        };
    }

    private static boolean is(Pattern characters, int character) {
        return characters.matcher(Character.toString(character)).matches();
    }
}
