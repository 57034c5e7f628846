package io.tenon.shell;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets the patterns and keys that commands print be typed as they are. Gogo would take a star for names of files, remove a
 * backslash, and split at a full-width space.
 */
final class KeyWords {
    private static final String QUOTED = "'[^']*+'|\"(?:[^\"\\\\]|\\\\.)*+\"";
    /** One command of a sequence, up to the first character outside of quotes that Gogo has to interpret. */
    private static final Pattern COMMAND = Pattern.compile("\\G(?:\\A|;|&&|\\|\\|)(?:[^'\"|;&<>$(){}\\[\\]]|" + QUOTED + ")*+");
    private static final Pattern ON_KEYS = Pattern.compile("[;&|\\s]*+(?:tenon:)?(?:deleted|undelete|undo|restore|history|purge)\\s");
    /** The group is text without quotes. The file of a backup is still completed by Gogo. */
    private static final Pattern WORD = Pattern.compile("--from\\s++(?:" + QUOTED + "|\\S)++|" + QUOTED + "|([^\\s'\"]++)");
    private static final Pattern SPECIAL = Pattern.compile("[*\\\\\\u3000]");

    private KeyWords() {
    }

    /** The line with quotes around such words of its commands on keys, up to the first pipe or other syntax of Gogo. */
    static String quote(String line) {
        return COMMAND.matcher(line).replaceAll(command ->
                Matcher.quoteReplacement(ON_KEYS.matcher(command.group()).lookingAt() ? quoteWords(command.group()) : command.group()));
    }

    private static String quoteWords(String command) {
        return WORD.matcher(command).replaceAll(word -> {
            boolean isLiteral = word.group(1) != null && SPECIAL.matcher(word.group()).find() && !word.group().endsWith("\\");
            return Matcher.quoteReplacement(isLiteral ? "'" + word.group() + "'" : word.group());
        });
    }
}
