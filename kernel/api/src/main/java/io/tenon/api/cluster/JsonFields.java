package io.tenon.api.cluster;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * One object of the small JSON texts that etcd keeps in rows, conf changes and snapshots. Gson reads the syntax, and this class adds Go's rules: names match
 * in any case, the last of equal names wins, and numbers are unsigned 64-bit. A field that is absent or null reads as empty. Log entries contain such texts,
 * so these rules must not change. Immutable.
 */
public final class JsonFields {
    /** Bounds the recursion. The outermost object has depth 0. */
    private static final int MAX_DEPTH = 512;
    /** An escaped backslash, an escaped pair of surrogates, or an escaped surrogate without a partner (group 1). */
    private static final Pattern SURROGATES = Pattern.compile(
            "\\\\\\\\|\\\\u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}|(\\\\u[dD][89a-fA-F]\\p{XDigit}{2})");

    private final TreeMap<String, Object> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** A number as it was written. */
    private record Number(String digits) {

        long unsigned() {
            return Long.parseUnsignedLong(digits);
        }
    }

    private JsonFields(JsonReader reader, int depth) throws IOException {
        reader.beginObject();
        while (reader.hasNext()) {
            values.put(reader.nextName(), value(reader, depth + 1));
        }
        reader.endObject();
    }

    /**
     * Reads a text that is one object.
     *
     * @throws IllegalArgumentException the text is not
     */
    public static JsonFields parse(String text) {
        JsonReader reader = new JsonReader(new StringReader(replaceLoneSurrogates(text)));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(MAX_DEPTH + 1);
        try {
            // Gson skips a byte order mark, which Go refuses.
            if (!text.startsWith("\ufeff") && value(reader, 0) instanceof JsonFields fields && reader.peek() == JsonToken.END_DOCUMENT) {
                return fields;
            }
        } catch (IOException malformed) {
            // Gson's own message has several lines, with advice for programmers.
            throw new IllegalArgumentException("malformed JSON at " + reader.getPath() + " in " + text, malformed);
        }
        throw new IllegalArgumentException("expected one JSON object in " + text);
    }

    /** Gson refuses them, and Go does not. Go reads U+FFFD, but the rows of all releases have a question mark, as Java's encoder of UTF-8 writes it. */
    private static String replaceLoneSurrogates(String text) {
        return SURROGATES.matcher(text).replaceAll(escape -> escape.group(1) == null ? "$0" : "?");
    }

    private static Object value(JsonReader reader, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("JSON has more than " + MAX_DEPTH + " levels");
        }
        return switch (reader.peek()) {
            case BEGIN_OBJECT -> new JsonFields(reader, depth);
            case BEGIN_ARRAY -> elements(reader, depth);
            case STRING -> reader.nextString();
            case NUMBER -> new Number(reader.nextString());
            case BOOLEAN -> reader.nextBoolean();
            case NULL -> {
                reader.nextNull();
                yield null;
            }
            case NAME, END_OBJECT, END_ARRAY, END_DOCUMENT -> throw new IOException("expected a value");
        };
    }

    private static List<Object> elements(JsonReader reader, int depth) throws IOException {
        List<Object> elements = new ArrayList<>();
        reader.beginArray();
        while (reader.hasNext()) {
            elements.add(value(reader, depth + 1));
        }
        reader.endArray();
        return elements;
    }

    /** False also for null. */
    public boolean has(String name) {
        return values.get(name) != null;
    }

    /** @throws IllegalArgumentException the field is no text */
    public String text(String name) {
        return values.get(name) == null ? "" : as(String.class, values.get(name));
    }

    /** True only for {@code true}. */
    public boolean flag(String name) {
        return Boolean.TRUE.equals(values.get(name));
    }

    /** @throws IllegalArgumentException the field is no unsigned number of 64 bits */
    public long unsigned(String name) {
        return values.get(name) == null ? 0 : as(Number.class, values.get(name)).unsigned();
    }

    /** @throws IllegalArgumentException the field is no list of texts */
    public List<String> texts(String name) {
        return list(name).stream().map(value -> as(String.class, value)).toList();
    }

    /** @throws IllegalArgumentException the field is no list of unsigned numbers of 64 bits */
    public List<Long> unsignedNumbers(String name) {
        return list(name).stream().map(value -> as(Number.class, value).unsigned()).toList();
    }

    /** @throws IllegalArgumentException the field is no object */
    public Optional<JsonFields> object(String name) {
        return Optional.ofNullable(values.get(name)).map(value -> as(JsonFields.class, value));
    }

    /** @throws IllegalArgumentException the field is no list of objects */
    public List<JsonFields> objects(String name) {
        return list(name).stream().map(value -> as(JsonFields.class, value)).toList();
    }

    /** The names of the fields, sorted. */
    public List<String> names() {
        return List.copyOf(values.keySet());
    }

    private List<?> list(String name) {
        return values.get(name) == null ? List.of() : as(List.class, values.get(name));
    }

    private static <T> T as(Class<T> type, Object value) {
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException("JSON value " + value + " is no " + type.getSimpleName());
        }
        return type.cast(value);
    }
}
