package io.tenon.yaml;

import java.util.List;
import java.util.Set;

/** A part of a YAML document, in which aliases and merge keys are resolved. Immutable. */
public sealed interface YamlNode {
    /** The line in which the node begins, counted from 1. */
    int line();

    /** True for {@code null}, {@code ~}, a key without a value, and an empty document. */
    default boolean isNull() {
        return this instanceof Scalar scalar && !scalar.quoted() && Scalar.NULLS.contains(scalar.text());
    }

    /**
     * A word, number or text, as it is written. The caller decides on its type, so {@code 3.10} and {@code no} can be names.
     *
     * @param quoted the file marks it as a text: by quotes, as a block, or with {@code !!str}
     */
    record Scalar(String text, boolean quoted, int line) implements YamlNode {
        private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    }

    /** A list. */
    record Sequence(List<YamlNode> items, int line) implements YamlNode {
    }

    /** A section: first the merged keys that it does not override, then its own keys in the order of the file. An own key may occur twice. */
    record Mapping(List<Entry> entries, int line) implements YamlNode {
    }

    /** A key and its value, with the line of the key. */
    record Entry(String key, YamlNode value, int line) {
    }
}
