package io.tenon.api.text;

import java.util.HexFormat;

/**
 * Writes strings of JSON (RFC 8259, section 7). All styles give the same value to a reader. They differ in their bytes, which have to equal
 * those of etcd in the same place. Any thread may call it.
 */
public enum JsonStrings {
    /** Escapes only quotes, backslashes and control characters, for the JSON gateway. */
    MINIMAL,
    /** Also escapes DEL, and surrogates without a partner, which UTF-8 would lose. For the log. */
    LOG,
    /**
     * As Go's {@code encoding/json}: also escapes the characters of HTML and the line separators of Unicode, and has short forms for backspace and
     * form feed. Replicated rows contain this style, so its bytes must never change.
     */
    GO;

    private static final int ASCII_SIZE = 128;
    private static final char DEL = 0x7f;
    private static final char FIRST_OF_THREE_BYTES = 0x800;
    private static final char LINE_SEPARATOR = 0x2028;
    private static final char PARAGRAPH_SEPARATOR = 0x2029;
    /** The escape sequences by style and character; empty for a character that stands for itself. */
    private static final String[][] ASCII_ESCAPES = new String[values().length][ASCII_SIZE];

    static {
        for (JsonStrings style : values()) {
            for (char character = 0; character < ASCII_SIZE; character++) {
                ASCII_ESCAPES[style.ordinal()][character] = style.computeEscape(character);
            }
        }
    }

    private String computeEscape(char character) {
        return switch (character) {
            case '"' -> "\\\"";
            case '\\' -> "\\\\";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            case '\b' -> this == GO ? "\\b" : numericEscape(character);
            case '\f' -> this == GO ? "\\f" : numericEscape(character);
            case '<', '>', '&' -> this == GO ? numericEscape(character) : "";
            case DEL -> this == LOG ? numericEscape(character) : "";
            default -> character < ' ' ? numericEscape(character) : "";
        };
    }

    private static String numericEscape(char character) {
        return "\\u".concat(HexFormat.of().toHexDigits(character));
    }

    /**
     * Returns the escape sequence of one byte of UTF-8, or an empty string if the byte stands for itself. Allocates nothing. Only ASCII is
     * escaped, which is the whole style for {@link #MINIMAL} alone.
     */
    public String escapeOf(byte utf8) {
        return utf8 < 0 ? "" : ASCII_ESCAPES[ordinal()][utf8];
    }

    /** Returns the value in quotes. */
    public String quote(String value) {
        return append(new StringBuilder(value.length() + 2), value).toString();
    }

    /** Appends the value in quotes, and returns {@code out}. */
    public StringBuilder append(StringBuilder out, String value) {
        appendPart(out.append('"'), value, 0, Integer.MAX_VALUE);
        return out.append('"');
    }

    /**
     * Appends the value without quotes from the index {@code from} on, until it ends or {@code out} has {@code fullLength} characters. A part never ends within
     * a surrogate pair, so each part can be encoded on its own.
     *
     * @return the index at which the next part begins
     */
    public int appendPart(StringBuilder out, String value, int from, int fullLength) {
        String[] escapes = ASCII_ESCAPES[ordinal()];
        int at = from;
        // The characters from here on stand for themselves, and are appended together.
        int plainFrom = from;
        for (; at < value.length() && (out.length() + at - plainFrom < fullLength || Character.isLowSurrogate(value.charAt(at))); at++) {
            String escape = escapeAt(escapes, value, at);
            if (!escape.isEmpty()) {
                out.append(value, plainFrom, at).append(escape);
                plainFrom = at + 1;
            }
        }
        // Unlike a range of a string, a whole one is copied in bulk.
        out.append(value.substring(plainFrom, at));
        return at;
    }

    /** Returns the size of the escaped value in UTF-8, without quotes. */
    public long sizeBytes(String value) {
        String[] escapes = ASCII_ESCAPES[ordinal()];
        long bytes = 0;
        for (int at = 0; at < value.length(); at++) {
            String escape = escapeAt(escapes, value, at);
            bytes += escape.isEmpty() ? utf8Bytes(value.charAt(at)) : escape.length();
        }
        return bytes;
    }

    private static int utf8Bytes(char character) {
        if (character < ASCII_SIZE) {
            return 1;
        }
        return character < FIRST_OF_THREE_BYTES || Character.isSurrogate(character) ? 2 : 3;
    }

    private String escapeAt(String[] asciiEscapes, String value, int at) {
        char character = value.charAt(at);
        return character < ASCII_SIZE ? asciiEscapes[character] : needsEscape(value, at) ? numericEscape(character) : "";
    }

    /** Decides about a character beyond ASCII. */
    private boolean needsEscape(String value, int at) {
        char character = value.charAt(at);
        return switch (this) {
            case MINIMAL -> false;
            case LOG -> Character.isSurrogate(character) && !isPaired(value, at);
            case GO -> character == LINE_SEPARATOR || character == PARAGRAPH_SEPARATOR;
        };
    }

    private static boolean isPaired(String value, int at) {
        return Character.isHighSurrogate(value.charAt(at))
                ? at + 1 < value.length() && Character.isLowSurrogate(value.charAt(at + 1))
                : at > 0 && Character.isHighSurrogate(value.charAt(at - 1));
    }
}
