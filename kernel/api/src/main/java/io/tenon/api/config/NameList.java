package io.tenon.api.config;

import com.google.protobuf.ByteString;
import io.tenon.api.text.JsonStrings;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The grammar of a flag that lists prefixes of keys or names of clients. A mistyped item would match nothing, and so protect nothing. The grammar therefore
 * admits only what such names usually contain, and any other character needs an escape (ADR 58). Any thread may call it.
 *
 * <pre>
 * list = item ("," item)*                     blanks around an item, and empty items, do not count
 * name = (word | sign | escape)+
 * word = letters and digits of any script     a single space, or a zero-width joiner or non-joiner, may stand between two of them
 * sign = one of / . _ - : @ + ~ % =
 * escape = \x and two hexadecimal digits      one byte of UTF-8
 * </pre>
 */
public final class NameList {
    private static final String LETTER = "[\\p{L}\\p{M}\\p{N}]";
    /** One element of a name. The group is the byte of an escape. */
    private static final Pattern ELEMENT = Pattern.compile(LETTER + "(?:[ \\u200c\\u200d](?=" + LETTER + "))?|[/._\\-:@+~%=]|\\\\x(\\p{XDigit}{2})");
    private static final Pattern SEPARATOR = Pattern.compile("[:+]/");

    private NameList() {
    }

    /** The items of a flag's value, as they were typed. */
    public static List<String> items(String value) {
        return Stream.of(value.split(",")).map(String::strip).filter(item -> !item.isEmpty()).toList();
    }

    /**
     * The prefixes of keys that a flag lists.
     *
     * @throws BadFlagException an item is outside the grammar
     */
    public static List<String> prefixes(String flag, String value) {
        return items(value).stream().map(item -> prefix(flag, item)).toList();
    }

    /**
     * Reads one prefix. Only a path may have a space, and no colon or plus stands before a slash: such a text is probably two prefixes.
     *
     * @throws BadFlagException the text is outside the grammar
     */
    public static String prefix(String flag, String text) {
        if (!text.startsWith("/") && text.contains(" ")) {
            throw unexpected(flag, text, ' ');
        }
        Matcher separator = SEPARATOR.matcher(text);
        if (separator.find()) {
            throw unexpected(flag, text, text.charAt(separator.start()));
        }
        return name(flag, text);
    }

    /**
     * Reads one name, and replaces its escapes.
     *
     * @throws BadFlagException the text is outside the grammar
     */
    public static String name(String flag, String text) {
        ByteString.Output bytes = ByteString.newOutput();
        Matcher element = ELEMENT.matcher(text);
        for (int at = 0; at < text.length(); at = element.end()) {
            if (!element.region(at, text.length()).lookingAt()) {
                throw unexpected(flag, text, text.codePointAt(at));
            }
            byte[] next = element.group(1) == null ? element.group().getBytes(StandardCharsets.UTF_8) : HexFormat.of().parseHex(element.group(1));
            bytes.write(next, 0, next.length);
        }
        if (!bytes.toByteString().isValidUtf8()) {
            throw BadFlagException.refused("--" + flag + ": the escapes of " + JsonStrings.LOG.quote(text) + " are not UTF-8");
        }
        return bytes.toByteString().toStringUtf8();
    }

    private static BadFlagException unexpected(String flag, String text, int character) {
        String escape = HexFormat.of().withPrefix("\\x").formatHex(Character.toString(character).getBytes(StandardCharsets.UTF_8));
        String named = Objects.requireNonNullElse(Character.getName(character), "without a name");
        return BadFlagException.refused("--" + flag + ": " + JsonStrings.LOG.quote(text) + " has the unexpected character " + named + ". Put commas between"
                + " the items, and use no quotes, comments or wildcards. If the character is a part of the name, write it as " + escape);
    }
}
