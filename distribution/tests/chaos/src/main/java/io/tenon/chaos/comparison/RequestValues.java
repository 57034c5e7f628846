package io.tenon.chaos.comparison;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.SplittableRandom;

/** Random keys, names and numbers of requests from one seed: few, so that requests meet, and now and then odd ones. One thread. */
final class RequestValues {
    private static final List<ByteString> KEYS = texts("a", "b", "c", "ab", "b/1", "b/2");
    private static final List<ByteString> ODD_KEYS = List.of(ByteString.EMPTY, bytes(0), bytes(0xff), bytes('a', 0), text("k".repeat(500)));
    private static final List<ByteString> ENDS = texts("b", "c", "d", "b0", "\0", "ab");
    private static final List<ByteString> ODD_ENDS = List.of(bytes(0xff), bytes(0, 0), text("a"), text("A"));
    private static final List<ByteString> CONTENTS = texts("", "1", "2", "x".repeat(100));
    private static final List<ByteString> ODD_CONTENTS = List.of(bytes(0xff, 0), text("y".repeat(20_000)));
    private static final List<Long> LEASES = List.of(1L, 2L, 3L);
    private static final List<Long> ODD_LEASES = List.of(0L, -1L, 999L, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final List<Long> COUNTS = List.of(0L, 1L, 2L, 3L);
    private static final List<Long> ODD_COUNTS = List.of(-1L, Long.MIN_VALUE, (long) Integer.MAX_VALUE, Long.MAX_VALUE - 1);

    private static final int ODD_PERCENT = 6;

    private final SplittableRandom random;

    RequestValues(long seed) {
        random = new SplittableRandom(seed);
    }

    /** From 0 to one less than the bound. */
    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    <T> T one(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    @SafeVarargs
    final <T> T one(T... of) {
        return of[random.nextInt(of.length)];
    }

    /** Mostly one of the usual, now and then one of the odd. */
    <T> T mostly(List<T> usual, List<T> odd) {
        return one(percent(ODD_PERCENT) ? odd : usual);
    }

    ByteString key() {
        return mostly(KEYS, ODD_KEYS);
    }

    /** The end of a range: often none, for a single key, and sometimes one before its key. */
    ByteString end() {
        return percent(45) ? ByteString.EMPTY : mostly(ENDS, ODD_ENDS);
    }

    ByteString content() {
        return mostly(CONTENTS, ODD_CONTENTS);
    }

    long lease() {
        return mostly(LEASES, ODD_LEASES);
    }

    long count() {
        return mostly(COUNTS, ODD_COUNTS);
    }

    /** The number of an enum value, and sometimes an invalid one. */
    int choice(int values) {
        return percent(3) ? one(values, 77, -1, Integer.MAX_VALUE) : below(values);
    }

    static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static ByteString bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return ByteString.copyFrom(bytes);
    }

    private static List<ByteString> texts(String... texts) {
        return List.of(texts).stream().map(RequestValues::text).toList();
    }
}
