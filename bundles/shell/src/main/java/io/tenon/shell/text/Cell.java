package io.tenon.shell.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.tenon.commands.KeyPattern;
import io.tenon.commands.KeyText;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One value.
 *
 * @param text how people read it; more than one line only in a report's facts
 * @param json how programs read it
 * @param side of its column in a table
 */
public record Cell(String text, JsonElement json, Side side) {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final int MOST_KEY_COLUMNS = 48;
    /** A character has up to four bytes. */
    private static final int MAX_SHOWN_BYTES = 4 * MOST_KEY_COLUMNS;
    private static final String CUT = "...";

    /** The alignment of a value in its column. */
    public enum Side { LEFT, RIGHT }

    public static Cell of(String text) {
        return new Cell(text, new JsonPrimitive(text), Side.LEFT);
    }

    /** There is no value. */
    public static Cell none() {
        return new Cell("-", JsonNull.INSTANCE, Side.LEFT);
    }

    /** Programs get {@code true}. */
    public static Cell yes() {
        return new Cell("yes", new JsonPrimitive(true), Side.LEFT);
    }

    /** Programs get {@code false}. */
    public static Cell no() {
        return new Cell("no", new JsonPrimitive(false), Side.LEFT);
    }

    /** A constant in words. */
    public static Cell of(Enum<?> constant) {
        return of(constant.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    public static Cell of(Optional<String> text) {
        return text.map(Cell::of).orElseGet(Cell::none);
    }

    /** A number without commas, such as an index or a revision: operators copy it. */
    public static Cell number(long number) {
        return new Cell(String.valueOf(number), new JsonPrimitive(number), Side.RIGHT);
    }

    /** An amount, with commas. */
    public static Cell count(long count) {
        return new Cell(AmountFormat.count(count), new JsonPrimitive(count), Side.RIGHT);
    }

    /** An id, as etcd's tools write it. */
    public static Cell id(long id) {
        return of(Long.toHexString(id));
    }

    /** A lease id, which etcd's tools pad with zeros. */
    public static Cell lease(long id) {
        return of(HexFormat.of().toHexDigits(id));
    }

    public static Cell bytes(long bytes) {
        return new Cell(AmountFormat.bytes(bytes), new JsonPrimitive(bytes), Side.RIGHT);
    }

    /** Programs get milliseconds, too. */
    public static Cell millis(Duration time) {
        return new Cell(AmountFormat.millis(time), new JsonPrimitive(time.toNanos() / NANOS_PER_MILLI), Side.RIGHT);
    }

    /** Programs get whole seconds. */
    public static Cell seconds(long seconds) {
        return new Cell(seconds + " s", new JsonPrimitive(seconds), Side.RIGHT);
    }

    public static Cell list(List<String> values) {
        JsonArray array = new JsonArray();
        values.forEach(array::add);
        return new Cell(values.isEmpty() ? "none" : String.join(", ", values), array, Side.LEFT);
    }

    /** The same value, with another text for people. */
    public Cell reads(String words) {
        return new Cell(words, json, side);
    }

    /** The same value, at the left of its column. */
    Cell left() {
        return new Cell(text, json, Side.LEFT);
    }

    /** As {@link #typedKey}, but shortened for people if it is long. */
    public static Cell key(ByteString key) {
        return Cell.of(KeyText.of(key)).reads(shortened(KeyPattern.word(KeyText.beginning(key, MAX_SHOWN_BYTES)), key));
    }

    /** The key as a word that commands take. Programs get it without quotes. */
    public static Cell typedKey(ByteString key) {
        return Cell.of(KeyText.of(key)).reads(KeyPattern.word(key));
    }

    /** The beginning of a value, without the cost of a long one. */
    public static Cell beginning(ByteString value) {
        return Cell.of(shortened(KeyText.preview(value, MAX_SHOWN_BYTES), value));
    }

    /** @param text of the first {@link #MAX_SHOWN_BYTES} of these bytes */
    private static String shortened(String text, ByteString bytes) {
        int characters = text.codePointCount(0, text.length());
        return characters <= MOST_KEY_COLUMNS && bytes.size() <= MAX_SHOWN_BYTES ? text
                : text.substring(0, text.offsetByCodePoints(0, Math.min(characters, MOST_KEY_COLUMNS - CUT.length()))) + CUT;
    }
}
