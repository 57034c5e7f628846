package io.tenon.api.text;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the durations of Tenon's own flags and commands: {@code 500ms}, {@code 1h30m}, {@code 1.5h}, {@code 2w}, {@code 10 minutes},
 * {@code 1,250 ms}, {@code PT5S} or {@code 0}, in any case. Only the unit {@code M} is refused, because other programs read it as months. The grammar
 * includes that of Go. See docs/reference/units.md and ADR 62. Any thread may call it.
 */
public final class Durations {
    /** Examples for messages and help texts. */
    public static final String EXAMPLES = "30s, 1h30m, 7d or 2w";
    /** About 146 years. A longer duration is read as this one, so that callers can add and compare times in nanoseconds. */
    public static final Duration MAX = Duration.ofNanos(Long.MAX_VALUE / 2);

    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long DAY_NANOS = 86_400 * SECOND_NANOS;
    private static final Pattern PART = Pattern.compile("(" + Amounts.NUMBER + ")([a-zµμ]+)");
    private static final Pattern SPLIT_NUMBER = Pattern.compile("[0-9.,] [0-9.,]");
    /** ISO 8601 begins with a P, and its T tells minutes from months. */
    private static final Pattern CAPITAL_M = Pattern.compile("[^Pp]*[0-9.]\\s*M(?!\\p{L})");

    private Durations() {
    }

    /**
     * Reads a duration. A day has 24 hours. A number needs a unit, except for 0.
     *
     * @return a duration from minus {@link #MAX} to {@link #MAX}, so the caller has to decide about negative ones; empty if the text is no duration
     */
    public static Optional<Duration> parse(String text) {
        if (text.length() > Amounts.MAX_TEXT_LENGTH || hasCapitalM(text)) {
            return Optional.empty();
        }
        String words = Amounts.normalize(text);
        String compact = words.replace(" ", "");
        if (compact.startsWith("p") || compact.startsWith("-p")) {
            return parseIso(words);
        }
        return SPLIT_NUMBER.matcher(words).find() ? Optional.empty() : parseSigned(compact);
    }

    /** True if the text has the unit {@code M}, so that it is no duration. */
    public static boolean hasCapitalM(String text) {
        return text.length() <= Amounts.MAX_TEXT_LENGTH && CAPITAL_M.matcher(text).lookingAt();
    }

    /** The end of a message that refuses this text: what to write instead of a capital {@code M}, or else nothing. */
    public static String advice(String text) {
        return hasCapitalM(text) ? "; a capital M is ambiguous, so write 1m for a minute, or 30d for a month" : "";
    }

    /** Reads ISO 8601, which is how a {@link Duration} appears in a log line. */
    private static Optional<Duration> parseIso(String text) {
        try {
            return Optional.of(clamp(Duration.parse(text)));
        } catch (DateTimeParseException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<Duration> parseSigned(String text) {
        boolean negative = text.startsWith("-");
        String parts = negative || text.startsWith("+") ? text.substring(1) : text;
        if (parts.equals("0")) {
            return Optional.of(Duration.ZERO);
        }
        Matcher part = PART.matcher(parts);
        long maxNanos = MAX.toNanos();
        long nanos = 0;
        int position = 0;
        do {
            long unitNanos = part.region(position, parts.length()).lookingAt() ? unitNanos(part.group(2)) : 0;
            if (unitNanos == 0) {
                return Optional.empty();
            }
            nanos = Math.min(maxNanos, nanos + Amounts.multiply(part.group(1), unitNanos, maxNanos));
            position = part.end();
        } while (position < parts.length());
        return Optional.of(Duration.ofNanos(negative ? -nanos : nanos));
    }

    /** Returns 0 for an unknown unit. Months and years are no units, because their length varies. */
    private static long unitNanos(String unit) {
        return switch (unit) {
            case "ns", "nanosecond", "nanoseconds" -> 1;
            case "us", "µs", "μs", "microsecond", "microseconds" -> 1_000;
            case "ms", "millisecond", "milliseconds" -> 1_000_000;
            case "s", "sec", "secs", "second", "seconds" -> SECOND_NANOS;
            case "m", "min", "mins", "minute", "minutes" -> 60 * SECOND_NANOS;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600 * SECOND_NANOS;
            case "d", "day", "days" -> DAY_NANOS;
            case "w", "week", "weeks" -> 7 * DAY_NANOS;
            default -> 0;
        };
    }

    private static Duration clamp(Duration duration) {
        return duration.compareTo(MAX) > 0 ? MAX : duration.compareTo(MAX.negated()) < 0 ? MAX.negated() : duration;
    }
}
