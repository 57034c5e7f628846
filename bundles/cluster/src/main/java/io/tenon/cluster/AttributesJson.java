package io.tenon.cluster;

import java.util.HexFormat;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The JSON of a member's attributes is the only JSON in the log that a client can write, through the v2 API. Such an entry must have the same effect on every
 * member, but members of release 0.4.0 apply texts that Gson refuses:
 *
 * <ul>
 * <li>numbers of any length, as etcd does, and numbers in any notation;
 * <li>control characters in strings;
 * <li>Unicode escapes with a sign or with digits of other scripts.
 * </ul>
 */
final class AttributesJson {
    /** A string, a word that contains the letter of an exponent, or a number (group 1). The closing quote is optional, so that no text is searched twice. */
    private static final Pattern TOKEN = Pattern.compile("(?s)\"(?:[^\"\\\\]++|\\\\.)*+\"?|true|false|([-+.eE0-9]++)");
    /** The digits of a Unicode escape (group 1), another escape, or a control character (group 2). */
    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\u(.{4})|\\\\.|([\\x00-\\x1f])");

    private AttributesJson() {
    }

    /**
     * Rewrites those forms as strict JSON. Every number becomes 0, because no attribute is a number. Other errors remain.
     *
     * @throws NumberFormatException a Unicode escape has no number
     */
    static String normalize(String json) {
        return TOKEN.matcher(json).replaceAll(token -> token.group(1) != null ? "0"
                : Matcher.quoteReplacement(ESCAPE.matcher(token.group()).replaceAll(escape -> Matcher.quoteReplacement(strict(escape)))));
    }

    private static String strict(MatchResult escape) {
        if (escape.group(1) == null && escape.group(2) == null) {
            return escape.group();
        }
        char character = escape.group(1) == null ? escape.group(2).charAt(0) : (char) Integer.parseInt(escape.group(1), 16);
        return "\\u" + HexFormat.of().toHexDigits(character);
    }
}
