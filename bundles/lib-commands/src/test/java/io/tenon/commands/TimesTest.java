package io.tenon.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-29T12:00:00+02:00[Europe/Berlin]");

    void usualSpellingIsRead(String text, Instant expected) {
        assertEquals(Optional.of(expected), Times.parse(text, NOW));
    }

    @ParameterizedTest
    @CsvSource({"2w, 2026-03-15T10:00:00Z", "1h30m, 2026-03-29T08:30:00Z", "10 minutes ago, 2026-03-29T09:50:00Z", "3 days ago, 2026-03-26T10:00:00Z",
        "1.5 s ago, 2026-03-29T09:59:58.500Z", "1dago, 2026-03-28T10:00:00Z", "0s, 2026-03-29T10:00:00Z"})
    void durationCountsBackFromNow(String text, Instant expected) {
        assertEquals(Optional.of(expected), Times.parse(text, NOW));
    }

    @ParameterizedTest
    @CsvSource({"2026-01-31, 2026-01-30T23:00:00Z", "2026-01-31 UTC, 2026-01-31T00:00:00Z"})
    void bareDateIsTheStartOfTheDay(String text, Instant expected) {
        assertEquals(Optional.of(expected), Times.parse(text, NOW));
    }

    @ParameterizedTest
    @CsvSource({"03-28 14:02:11, 2026-03-28T13:02:11Z", "12-31 23:00:00, 2025-12-31T22:00:00Z", "02-29 01:00, 2024-02-29T00:00:00Z"})
    void dayWithoutAYearIsTheLatestPastOne(String text, Instant expected) {
        assertEquals(Optional.of(expected), Times.parse(text, NOW));
    }

    @ParameterizedTest
    @CsvSource({"20260131T025530Z, 2026-01-31T02:55:30Z", "2026-01-31T02-55-30.123, 2026-01-31T02:55:30.123Z", "1769828130123, 2026-01-31T02:55:30.123Z"})
    void timeOfAFileNameOrOfJsonIsRead(String text, Instant expected) {
        assertEquals(Optional.of(expected), Times.parse(text, NOW));
    }

    /** The forms of {@code slow}, {@code compare}, {@code backups} and the console. */
    @ParameterizedTest
    @CsvSource({"11:58:07.250, 2026-03-29T09:58:07.250Z", "2026-03-27 08:15, 2026-03-27T07:15:00Z", "2026-03-27 08:15:09, 2026-03-27T07:15:09Z"})
    void printedLocalTimeIsRead(String text, Instant expected) {
        assertEquals(Optional.of(expected), Times.parse(text, NOW));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1769828130", "-10m", "+10m", "1d-2d", "2026-02-30", "02-30 01:00", "03-28", "20261331T025530Z", "10:00+25", "now ago",
        "", "ago", "12", "25:00", "2026-02-30T01:00", "yesterday", "1h30", "1M", "2M ago"})
    void otherTextIsNoTime(String text) {
        assertEquals(Optional.empty(), Times.parse(text, NOW));
    }
}
