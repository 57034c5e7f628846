package io.tenon.takeover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The notation of systemd's {@code EnvironmentFile=} (systemd.exec(5)), and of a {@code $VARIABLE} that a command line splits (systemd.service(5)). */
final class EnvironmentFile {
    private static final String ESCAPED_IN_DOUBLE_QUOTES = "\"\\`$";

    private final String text;
    private int at;

    private EnvironmentFile(String text) {
        this.text = text;
    }

    /** The variables by name. The last assignment of a name counts, and nothing is expanded. */
    static Map<String, String> parse(String text) {
        var file = new EnvironmentFile(text);
        var variables = new LinkedHashMap<String, String>();
        while (file.hasMore()) {
            String name = file.readUntil("=\r\n").strip();
            if (name.startsWith("#") || name.startsWith(";")) {
                file.readUntil("\r\n");
            } else if (file.skip('=')) {
                variables.put(name, file.readValue());
            }
            file.at++;
        }
        variables.keySet().removeIf(name -> !name.matches("[A-Za-z_][A-Za-z0-9_]*"));
        return variables;
    }

    /** Splits a value at white space. Quotes keep a word together and are removed, and a backslash takes the next character literally. */
    static List<String> words(String value) {
        var words = new ArrayList<String>();
        var word = new StringBuilder();
        boolean inWord = false;
        char quote = 0;
        for (var rest = new EnvironmentFile(value); rest.hasMore();) {
            char next = rest.next();
            boolean separates = quote == 0 && Character.isWhitespace(next);
            if (separates && inWord) {
                words.add(word.toString());
                word.setLength(0);
            } else if (next == '\\' && rest.hasMore()) {
                word.append(rest.next());
            } else if (next == quote || quote == 0 && (next == '"' || next == '\'')) {
                quote = quote == 0 ? next : 0;
            } else if (!separates) {
                word.append(next);
            }
            inWord = !separates;
        }
        if (inWord) {
            words.add(word.toString());
        }
        return words;
    }

    /** A text that {@link #parse} reads as this value, and {@link #words} as this word. */
    static String quoted(String value) {
        return value.matches("[\\w@%+=:,./-]*") ? value : '"' + value.replaceAll("[\"\\\\`$]", "\\\\$0") + '"';
    }

    /** Quotes count only at the start of a value or directly after other quotes. */
    private String readValue() {
        var value = new StringBuilder();
        while (true) {
            if (skip('\'')) {
                value.append(readUntil("'"));
                at++;
            } else if (skip('"')) {
                readDoubleQuoted(value);
            } else if (!skip(' ') && !skip('\t')) {
                return value.append(readUnquoted()).toString();
            }
        }
    }

    private void readDoubleQuoted(StringBuilder value) {
        value.append(readUntil("\"\\"));
        while (skip('\\')) {
            if (hasMore() && !skip('\n')) {
                char escaped = next();
                value.append(ESCAPED_IN_DOUBLE_QUOTES.indexOf(escaped) < 0 ? "\\" : "").append(escaped);
            }
            value.append(readUntil("\"\\"));
        }
        at++;
    }

    private String readUnquoted() {
        var value = new StringBuilder();
        String part = readUntil("\\\r\n");
        while (skip('\\')) {
            value.append(part);
            if (hasMore() && !skip('\n') && !skip('\r')) {
                value.append(next());
            }
            part = readUntil("\\\r\n");
        }
        return value.append(part.stripTrailing()).toString();
    }

    private String readUntil(String ends) {
        var part = new StringBuilder();
        while (hasMore() && ends.indexOf(text.charAt(at)) < 0) {
            part.append(next());
        }
        return part.toString();
    }

    private boolean skip(char expected) {
        boolean found = hasMore() && text.charAt(at) == expected;
        at += found ? 1 : 0;
        return found;
    }

    private boolean hasMore() {
        return at < text.length();
    }

    private char next() {
        return text.charAt(at++);
    }
}
