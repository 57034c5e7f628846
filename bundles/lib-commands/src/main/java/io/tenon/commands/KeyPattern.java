package io.tenon.commands;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A prefix of keys as an operator types it. A folder named {@code *} stands for one or more folders, and the rest is {@link KeyText}. Immutable.
 *
 * @param parts the bytes before, between and behind the wildcards; each but the last ends with a slash
 */
public record KeyPattern(List<ByteString> parts) {
    /** The shell itself quotes a word with a star or a backslash, unless the backslash escapes a space. */
    private static final Pattern NEEDS_QUOTES = Pattern.compile("[\\p{Z}\\p{Punct}&&[^/._:@+,*\\\\-]]|\\\\\\z");

    public KeyPattern {
        parts = List.copyOf(parts);
    }

    /** Every text is a pattern. */
    public static KeyPattern parse(String text) {
        return new KeyPattern(Arrays.stream(text.split("(?<=/)\\*(?=/)", -1)).map(KeyPattern::key).toList());
    }

    /** The bytes of a key without wildcards. */
    public static ByteString key(String text) {
        return KeyText.parse(text);
    }

    /** A key as a word of a command: its {@link KeyText}, in quotes if the shell needs them. The word is neither an option nor a wildcard. */
    public static String word(ByteString key) {
        return quoted(KeyText.of(key).replaceAll("(?<=/)\\*(?=/)", "\\\\x2a").replaceFirst("^-", "\\\\x2d"));
    }

    /** The text of a key or pattern, in quotes if the shell would split or interpret it. */
    public static String quoted(String text) {
        return NEEDS_QUOTES.matcher(text).find() ? "'" + text.replace("'", "\\x27") + "'" : text;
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
