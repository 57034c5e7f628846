package io.tenon.transport.http.server;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Rate limit for warnings about callers that try again and again: one a minute for each cause. Thread-safe. */
public final class WarningPace {
    static final Duration INTERVAL = Duration.ofMinutes(1);
    /** Further causes within an interval are not logged. */
    static final int MAX_CAUSES = 64;

    /** By the hash code of a cause, whose text a caller may make long. */
    private final Map<Integer, Warned> warned = new HashMap<>();

    private record Warned(long atNanos, long leftOut) {
        boolean isOverAt(long nowNanos) {
            return nowNanos - atNanos >= INTERVAL.toNanos();
        }
    }

    /** @return how many warnings of this cause were dropped since the last one; empty if this one must be dropped too */
    public synchronized OptionalLong pass(String cause, long nowNanos) {
        Warned last = warned.get(cause.hashCode());
        if (last != null && !last.isOverAt(nowNanos)) {
            warned.put(cause.hashCode(), new Warned(last.atNanos, last.leftOut + 1));
            return OptionalLong.empty();
        }
        if (last == null && warned.size() >= MAX_CAUSES && !warned.values().removeIf(other -> other.isOverAt(nowNanos))) {
            return OptionalLong.empty();
        }
        warned.put(cause.hashCode(), new Warned(nowNanos, 0));
        return OptionalLong.of(last == null ? 0 : last.leftOut);
    }
}
