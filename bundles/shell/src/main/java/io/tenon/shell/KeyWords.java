package io.tenon.shell;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets the patterns and keys that commands print be typed as they are. Gogo would take a star for names of files, remove a
 * backslash, and split at a full-width space.
 */
final class KeyWords {
    /** A command on keys, up to the first character that Gogo has to interpret. */
    private static final Pattern COMMAND = Pattern.compile("\\s*+(?:tenon:)?(?:deleted|undelete|undo|restore|history|purge)\\s[^'\"|;&<>$(){}\\[\\]]*+");
    /** The file of a backup is still completed by Gogo. */
    private static final Pattern WORD = Pattern.compile("--from\\s++\\S++|(\\S++)");
    private static final Pattern SPECIAL = Pattern.compile("[*\\\\\\u3000]");

    private KeyWords() {
    }

    /** The line with quotes around such words of its first command. */
    static String quote(String line) {
        Matcher command = COMMAND.matcher(line);
        if (!command.lookingAt()) {
            return line;
        }
        return WORD.matcher(command.group()).replaceAll(word -> {
            boolean isLiteral = word.group(1) != null && SPECIAL.matcher(word.group()).find() && !word.group().endsWith("\\");
            return Matcher.quoteReplacement(isLiteral ? "'" + word.group() + "'" : word.group());
        }) + line.substring(command.end());
    }
}
