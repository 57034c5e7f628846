package io.tenon.fairness.limit;

import java.util.OptionalLong;

/**
 * A rate limit or a quota, as its flag has it.
 *
 * @param name  of a client, or a prefix
 * @param count calls a second, or keys
 * @param bytes a second, or in total
 */
record Limit(String name, long count, long bytes) {
    static final long UNLIMITED = Long.MAX_VALUE;

    static Limit none(String name) {
        return new Limit(name, UNLIMITED, UNLIMITED);
    }

    boolean isNone() {
        return count == UNLIMITED && bytes == UNLIMITED;
    }

    static OptionalLong ifLimited(long amount) {
        return amount == UNLIMITED ? OptionalLong.empty() : OptionalLong.of(amount);
    }
}
