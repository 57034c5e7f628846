package io.tenon.commands;

import io.tenon.api.text.Amounts;
import io.tenon.api.text.Durations;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the points in time of Tenon's own commands: {@code now}, {@code 10 minutes ago}, {@code 02:55}, {@code yesterday 14:02}, a date, RFC 3339,
 * and the forms in which Tenon prints times. See docs/reference/units.md and ADR 62. Any thread may call it.
 */
public final class Times {
    /** Examples for messages and help texts. */
    public static final String EXAMPLES = "02:55, \"yesterday 14:02\", 2026-01-31, 2026-01-31T02:55:30Z, 10m (ago) or now";

    private static final String AGO = "ago";
    private static final String DATE = "\\d{4}-\\d\\d-\\d\\d";
    private static final Pattern CLOCK = Pattern.compile("(?:(?<day>today|yesterday|" + DATE + "|\\d\\d-\\d\\d)[t ])?"
            + "(?<time>\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(?<offset>z|utc|[-+]\\d\\d(?::?\\d\\d)?)?");
    private static final Pattern BARE_DATE = Pattern.compile("(" + DATE + ") ?(z|utc)?");
    /** The time in the name of a scheduled snapshot. */
    private static final Pattern SNAPSHOT_NAME = Pattern.compile("(\\d{4})(\\d\\d)(\\d\\d)t(\\d\\d)(\\d\\d)(\\d\\d)z");
    /** The time in the name of a rotated log file, which is in UTC unless the rotation is set to local time. */
    private static final Pattern LOG_NAME = Pattern.compile("(" + DATE + ")t(\\d\\d)-(\\d\\d)-(\\d\\d\\.\\d{3})");
    /** The console's API has milliseconds since 1970. Shorter numbers are refused, because they may be revisions. */
    private static final Pattern EPOCH_MILLIS = Pattern.compile("\\d{13}");

    private Times() {
    }

    /**
     * Reads a time. A duration counts back from now. A time without a date, or without a year, is the latest such time that is not after now.
     * A date without a time is the start of that day.
     *
     * @param now the present; its zone is that of a time without an offset
     * @return the time, which may be in the future; empty if the text is no time
     */
    public static Optional<Instant> parse(String text, ZonedDateTime now) {
        if (text.length() > Amounts.MAX_TEXT_LENGTH || Durations.hasCapitalM(text)) {
            return Optional.empty();
        }
        String words = Amounts.normalize(text);
        if (words.equals("now")) {
            return Optional.of(now.toInstant());
        }
        if (EPOCH_MILLIS.matcher(words).matches()) {
            return Optional.of(Instant.ofEpochMilli(Long.parseLong(words)));
        }
        Matcher clock = CLOCK.matcher(withSeparators(words));
        Matcher date = BARE_DATE.matcher(words);
        try {
            if (clock.matches()) {
                return Optional.of(timeOf(clock, now).toInstant());
            }
            if (date.matches()) {
                return Optional.of(LocalDate.parse(date.group(1)).atStartOfDay(date.group(2) == null ? now.getZone() : ZoneOffset.UTC).toInstant());
            }
        } catch (DateTimeException outOfRange) {
            return Optional.empty();
        }
        return parseAgo(words, now.toInstant());
    }

    /** The end of a message that refuses this text as a time. */
    public static String advice(String text) {
        return "; a time is " + EXAMPLES + Durations.advice(text);
    }

    /** Rewrites the time of a file name as RFC 3339, and returns other text as it is. */
    private static String withSeparators(String words) {
        Matcher snapshot = SNAPSHOT_NAME.matcher(words);
        if (snapshot.matches()) {
            return snapshot.replaceFirst("$1-$2-$3t$4:$5:$6z");
        }
        Matcher log = LOG_NAME.matcher(words);
        return log.matches() ? log.replaceFirst("$1t$2:$3:$4z") : words;
    }

    private static Optional<Instant> parseAgo(String words, Instant now) {
        String duration = words.endsWith(AGO) ? words.substring(0, words.length() - AGO.length()).strip() : words;
        // A sign could mean either direction, and a plain 0 could be a revision.
        if (duration.contains("-") || duration.contains("+") || duration.equals("0")) {
            return Optional.empty();
        }
        return Durations.parse(duration).map(now::minus);
    }

    private static ZonedDateTime timeOf(Matcher clock, ZonedDateTime now) {
        String offset = clock.group("offset");
        ZonedDateTime there = offset == null ? now : now.withZoneSameInstant(offset.matches("z|utc") ? ZoneOffset.UTC : ZoneOffset.of(offset));
        String digits = clock.group("time");
        LocalTime time = LocalTime.parse(digits.indexOf(':') == 1 ? "0" + digits : digits);
        String day = Optional.ofNullable(clock.group("day")).orElse("");
        ZonedDateTime today = there.with(time);
        return switch (day) {
            case "" -> today.isAfter(there) ? there.minusDays(1).with(time) : today;
            case "today" -> today;
            case "yesterday" -> there.minusDays(1).with(time);
            default -> day.matches(DATE) ? LocalDateTime.of(LocalDate.parse(day), time).atZone(there.getZone())
                    : latest(MonthDay.parse("--" + day), time, there);
        };
    }

    /** The loop ends within nine years, which is the case for February 29. */
    private static ZonedDateTime latest(MonthDay day, LocalTime time, ZonedDateTime now) {
        for (int year = now.getYear(); ; year--) {
            ZonedDateTime candidate = day.atYear(year).atTime(time).atZone(now.getZone());
            if (day.isValidYear(year) && !candidate.isAfter(now)) {
                return candidate;
            }
        }
    }
}
