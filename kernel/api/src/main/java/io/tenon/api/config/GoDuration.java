package io.tenon.api.config;

import io.tenon.api.config.FlagKind.Malformed;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as Go writes and reads them: {@code 1h30m}, {@code 100ms}, {@code 1.5h}, {@code -5s}, {@code 0}. */
public final class GoDuration {

    private static final Pattern PART = Pattern.compile("([0-9]+\\.?[0-9]*|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)");
    private static final Map<String, Long> NANOS = Map.of("ns", 1L, "us", 1_000L, "µs", 1_000L, "μs", 1_000L, "ms", 1_000_000L,
            "s", 1_000_000_000L, "m", 60_000_000_000L, "h", 3_600_000_000_000L);
    /** 146 years. Longer durations become this, so that times in nanoseconds can be added and compared. */
    public static final Duration LONGEST = Duration.ofNanos(Long.MAX_VALUE / 2);

    private GoDuration() {
    }

    /** For checked flags; negative values become zero. */
    public static Duration ofChecked(String value) {
        try {
            Duration duration = parse(value);
            return duration.isNegative() ? Duration.ZERO : duration;
        } catch (Malformed e) {
            throw new IllegalArgumentException("flags were not checked", e);
        }
    }

    public static Duration parse(String value) throws Malformed {
        boolean negative = value.startsWith("-");
        String parts = negative || value.startsWith("+") ? value.substring(1) : value;
        if (parts.equals("0")) {
            return Duration.ZERO;
        }
        Matcher part = PART.matcher(parts);
        int at = 0;
        try {
            long nanos = 0;
            while (at < parts.length() && part.region(at, parts.length()).lookingAt()) {
                nanos = Math.addExact(nanos, nanos(part.group(1), NANOS.get(part.group(2))));
                at = part.end();
            }
            if (at > 0 && at == parts.length()) {
                var duration = atMostLongest(Duration.ofNanos(nanos));
                return negative ? duration.negated() : duration;
            }
        } catch (ArithmeticException | NumberFormatException tooLong) {
            throw new Malformed("parse error");
        }
        throw new Malformed("parse error");
    }

    /** Whole numbers are nearly all there are, and the JDK's decimals are slow to load. */
    private static long nanos(String number, long unitNanos) {
        if (number.indexOf('.') < 0) {
            return Math.multiplyExact(Long.parseLong(number), unitNanos);
        }
        return new BigDecimal(number).multiply(BigDecimal.valueOf(unitNanos)).setScale(0, RoundingMode.DOWN).longValueExact();
    }

    public static Duration atMostLongest(Duration duration) {
        return duration.compareTo(LONGEST) > 0 ? LONGEST : duration;
    }
}
