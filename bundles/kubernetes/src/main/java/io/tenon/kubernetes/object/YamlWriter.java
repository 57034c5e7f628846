package io.tenon.kubernetes.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Writes a tree as YAML that has the same meaning in version 1.1, which kubectl reads, and in 1.2. Characters that a terminal obeys or does not show are
 * escaped. Used once, by one thread.
 */
final class YamlWriter {
    private static final String INDENT = "  ";
    /** YAML allows no longer key on the line of its value. */
    private static final int MAX_KEY_CHARACTERS = 1_000;
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z/_][\\w./@=,+: -]*+|\\d++(?:m|[KMGT]i)|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Set<String> KEYWORDS = Set.of("y", "n", "yes", "no", "on", "off", "true", "false", "null");

    private final BoundedText text = new BoundedText();

    /** Indentation makes a text much longer than its value. */
    static final class BoundedText implements Appendable {
        private static final long MAX_CHARACTERS = Math.min(6 << 20, Runtime.getRuntime().maxMemory() / 128);
        private final StringBuilder characters = new StringBuilder();

        @Override
        public BoundedText append(CharSequence more) {
            if (characters.length() + more.length() > MAX_CHARACTERS) {
                throw new MalformedObjectException("its text is too long");
            }
            characters.append(more);
            return this;
        }

        @Override
        public BoundedText append(CharSequence more, int from, int to) {
            return append(more.subSequence(from, to));
        }

        @Override
        public BoundedText append(char one) {
            return append(String.valueOf(one));
        }

        @Override
        public String toString() {
            return characters.toString();
        }
    }

    /** Without a line feed at its end. */
    static String of(JsonElement tree) {
        YamlWriter writer = new YamlWriter();
        writer.write(tree, "");
        return writer.text.toString();
    }

    /** The first line continues that of the caller. */
    private void write(JsonElement tree, String indent) {
        String before = "";
        if (tree instanceof JsonObject object && !object.isEmpty()) {
            for (Map.Entry<String, JsonElement> member : object.entrySet()) {
                text.append(before);
                writeMember(member.getKey(), member.getValue(), indent);
                before = "\n" + indent;
            }
        } else if (tree instanceof JsonArray array && !array.isEmpty()) {
            for (JsonElement element : array) {
                text.append(before).append("- ");
                write(element, indent + INDENT);
                before = "\n" + indent;
            }
        } else if (tree.isJsonPrimitive() && tree.getAsJsonPrimitive().isString()) {
            writeString(tree.getAsString(), indent);
        } else {
            text.append(tree.toString());
        }
    }

    private void writeMember(String name, JsonElement value, String indent) {
        String key = scalar(name);
        text.append(key.length() > MAX_KEY_CHARACTERS ? "? " + key + "\n" + indent + ":" : key + ":");
        boolean isList = value instanceof JsonArray array && !array.isEmpty();
        String below = isList ? indent : indent + INDENT;
        text.append(isList || value instanceof JsonObject object && !object.isEmpty() ? "\n" + below : " ");
        write(value, below);
    }

    private void writeString(String value, String indent) {
        boolean isBlock = value.indexOf('\n') > 0 && !Character.isWhitespace(value.charAt(0))
                && value.length() - value.stripTrailing().length() <= (value.endsWith("\n") ? 1 : 0)
                && value.codePoints().allMatch(one -> one == '\n' || one == '\t' || isVisible(one));
        if (!isBlock) {
            text.append(scalar(value));
            return;
        }
        text.append(value.endsWith("\n") ? "|" : "|-");
        value.lines().forEach(line -> text.append('\n').append(line.isEmpty() ? "" : indent).append(line));
    }

    private static String scalar(String value) {
        if (PLAIN.matcher(value).matches() && !value.contains(": ") && !value.endsWith(":") && !value.endsWith(" ")
                && !KEYWORDS.contains(value.toLowerCase(Locale.ROOT))) {
            return value;
        }
        StringBuilder quoted = new StringBuilder("\"");
        value.codePoints().forEach(one -> quoted.append(switch (one) {
            case '"' -> "\\\"";
            case '\\' -> "\\\\";
            case '\n' -> "\\n";
            case '\t' -> "\\t";
            default -> isVisible(one) ? Character.toString(one) : "\\U" + HexFormat.of().toHexDigits(one);
        }));
        return quoted.append('"').toString();
    }

    private static boolean isVisible(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED, Character.SURROGATE, Character.LINE_SEPARATOR,
                 Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> character == ' ';
            default -> true;
        };
    }
}
