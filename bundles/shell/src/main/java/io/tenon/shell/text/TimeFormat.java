package io.tenon.shell.text;

import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times for people, in the node's time zone. */
public final class TimeFormat {
    private static final DateTimeFormatter OF_TODAY = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter OF_ANOTHER_DAY = DateTimeFormatter.ofPattern("MM-dd HH:mm:ss", Locale.ROOT);
    private static final int MINUTES_OF_TWO_HOURS = 120;
    private static final int HOURS_OF_TWO_DAYS = 48;

    private TimeFormat() {
    }

    /** Such as {@code 02:58:11}, with the day if it is not today. Programs get the time in UTC. */
    public static Cell when(Instant time, Instant now) {
        ZonedDateTime local = time.atZone(ZoneId.systemDefault());
        boolean today = local.toLocalDate().equals(now.atZone(ZoneId.systemDefault()).toLocalDate());
        return new Cell((today ? OF_TODAY : OF_ANOTHER_DAY).format(local), new JsonPrimitive(time.toString()), Cell.Side.RIGHT);
    }

    /** Such as {@code 14 min}. Programs get seconds. */
    public static Cell ago(Instant time, Instant now) {
        Duration past = time.isAfter(now) ? Duration.ZERO : Duration.between(time, now);
        String text = past.toMinutes() < 2 ? past.toSeconds() + " s" : past.toMinutes() < MINUTES_OF_TWO_HOURS ? past.toMinutes() + " min"
                : past.toHours() < HOURS_OF_TWO_DAYS ? past.toHours() + " h" : past.toDays() + " days";
        return new Cell(text, new JsonPrimitive(past.toSeconds()), Cell.Side.RIGHT);
    }
}
