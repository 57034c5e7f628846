package io.tenon.api.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PastTimesTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-29T12:00:00+02:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource({"now, 2026-03-29T10:00:00Z", "10m, 2026-03-29T09:50:00Z", "2d 1h ago, 2026-03-27T09:00:00Z", "5 min ago, 2026-03-29T09:55:00Z",
        "9:05, 2026-03-29T07:05:00Z", "14:02:30, 2026-03-28T13:02:30Z", "Yesterday  14:02, 2026-03-28T13:02:00Z", "today 11:00, 2026-03-29T09:00:00Z",
        "2026-01-31T02:55, 2026-01-31T01:55:00Z", "2026-01-31 02:55:30.5Z, 2026-01-31T02:55:30.500Z", "2026-01-31T02:55:00-05:00, 2026-01-31T07:55:00Z",
        "2026-01-31 02:55:00 +0100, 2026-01-31T01:55:00Z", "09:00 UTC, 2026-03-29T09:00:00Z"})
    void usualSpellingIsRead(String text, Instant expected) {
        assertEquals(Optional.of(expected), PastTimes.parse(text, NOW));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ago", "12", "25:00", "2026-02-30T01:00", "yesterday", "1h30"})
    void otherTextIsNoTime(String text) {
        assertEquals(Optional.empty(), PastTimes.parse(text, NOW));
    }
}
