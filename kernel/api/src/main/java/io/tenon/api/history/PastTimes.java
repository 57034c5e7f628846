package io.tenon.api.history;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the times that operators give to a restore. */
public final class PastTimes {
    /** For messages and help texts. */
    public static final String EXAMPLES = "02:55, \"yesterday 14:02\", 2026-01-31T02:55, 2026-01-31T02:55:30Z, 10m (ago) or now";

    private static final Pattern AGO = Pattern.compile("(?:(\\d{1,6}) ?d ?)?(?:(\\d{1,9}) ?h ?)?(?:(\\d{1,9}) ?m(?:in)? ?)?(?:(\\d{1,9}) ?s ?)?(?:ago)?");
    private static final Pattern CLOCK = Pattern.compile(
            "(?:(today|yesterday|\\d{4}-\\d\\d-\\d\\d)[t ])?(\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(z|utc|[-+]\\d\\d(?::?\\d\\d)?)?");

    private PastTimes() {
    }

    /**
     * A time of day without a date is the last one that is past.
     *
     * @param now its zone is that of a time without an offset
     * @return empty if the text is no time
     */
    public static Optional<Instant> parse(String text, ZonedDateTime now) {
        String words = text.strip().replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
        if (words.equals("now")) {
            return Optional.of(now.toInstant());
        }
        Matcher ago = AGO.matcher(words);
        if (ago.matches() && !words.isEmpty() && Character.isDigit(words.charAt(0))) {
            return Optional.of(now.toInstant().minus(Duration.ofDays(number(ago, 1)).plusHours(number(ago, 2)).plusMinutes(number(ago, 3))
                    .plusSeconds(number(ago, 4))));
        }
        Matcher clock = CLOCK.matcher(words);
        try {
            return clock.matches() ? Optional.of(timeOf(clock, now)) : Optional.empty();
        } catch (DateTimeException outOfRange) {
            return Optional.empty();
        }
    }

    private static long number(Matcher found, int group) {
        return found.group(group) == null ? 0 : Long.parseLong(found.group(group));
    }

    private static Instant timeOf(Matcher clock, ZonedDateTime now) {
        String offset = clock.group(3);
        ZonedDateTime there = offset == null ? now : now.withZoneSameInstant(offset.matches("z|utc") ? ZoneOffset.UTC : ZoneOffset.of(offset));
        LocalTime time = LocalTime.parse(clock.group(2).indexOf(':') == 1 ? "0" + clock.group(2) : clock.group(2));
        ZonedDateTime today = there.with(time);
        return (switch (Optional.ofNullable(clock.group(1)).orElse("")) {
            case "" -> today.isAfter(there) ? there.minusDays(1).with(time) : today;
            case "today" -> today;
            case "yesterday" -> there.minusDays(1).with(time);
            default -> LocalDateTime.of(LocalDate.parse(clock.group(1)), time).atZone(there.getZone());
        }).toInstant();
    }
}
