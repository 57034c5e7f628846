package io.tenon.shell.text;

import io.tenon.commands.KeyText;
import java.util.HexFormat;

/**
 * Escapes the characters that a terminal obeys or does not show: escape sequences, changes of the direction of writing, and the like. Names of users and
 * members, and lines of values, come from clients.
 */
public final class TerminalText {

    private TerminalText() {
    }

    /** Each byte of such a character becomes {@code \xNN}. Line feeds and tabs stay. */
    static String lines(String text) {
        return KeyText.replaceHidden(text, hidden -> hidden.equals("\n") || hidden.equals("\t") ? hidden : KeyText.escape(hidden));
    }

    /** As {@link #lines}, and line feeds and tabs are escaped, too. */
    public static String line(String text) {
        return KeyText.replaceHidden(text, KeyText::escape);
    }

    /** Uses the escapes of JSON, so a parser reads the same values. The text has no white space outside of its strings. */
    public static String json(String text) {
        return KeyText.replaceHidden(text, hidden -> {
            StringBuilder escapes = new StringBuilder();
            hidden.chars().forEach(unit -> escapes.append('\\').append('u').append(HexFormat.of().toHexDigits((char) unit)));
            return escapes.toString();
        });
    }
}
