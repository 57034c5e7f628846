package io.tenon.api.deploy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One clause of a manifest header such as {@code Import-Package}: {@code path;path;attribute=value;directive:=value}. Commas and semicolons within
 * quotes belong to the value.
 */
public record ManifestClause(List<String> paths, Map<String, String> attributes, Map<String, String> directives) {

    /** All clauses of a header; none of an empty one. */
    public static List<ManifestClause> parse(String header) {
        return split(header, ',').stream().filter(text -> !text.isBlank()).map(ManifestClause::clause).toList();
    }

    private static ManifestClause clause(String text) {
        List<String> paths = new ArrayList<>();
        Map<String, String> attributes = new HashMap<>();
        Map<String, String> directives = new HashMap<>();
        for (String part : split(text, ';')) {
            int equals = part.indexOf('=');
            if (equals < 0) {
                paths.add(part.strip());
            } else if (part.charAt(Math.max(0, equals - 1)) == ':') {
                directives.put(part.substring(0, equals - 1).strip(), unquoted(part.substring(equals + 1)));
            } else {
                // A typed attribute, name:Type=value, is found under its name.
                attributes.put(part.substring(0, equals).split(":", 2)[0].strip(), unquoted(part.substring(equals + 1)));
            }
        }
        return new ManifestClause(List.copyOf(paths), Map.copyOf(attributes), Map.copyOf(directives));
    }

    private static String unquoted(String value) {
        String stripped = value.strip();
        return stripped.length() >= 2 && stripped.startsWith("\"") && stripped.endsWith("\"") ? stripped.substring(1, stripped.length() - 1) : stripped;
    }

    private static List<String> split(String text, char separator) {
        List<String> parts = new ArrayList<>();
        boolean quoted = false;
        int from = 0;
        for (int at = 0; at < text.length(); at++) {
            char here = text.charAt(at);
            if (here == '"') {
                quoted = !quoted;
            } else if (here == separator && !quoted) {
                parts.add(text.substring(from, at));
                from = at + 1;
            }
        }
        parts.add(text.substring(from));
        return parts;
    }
}
