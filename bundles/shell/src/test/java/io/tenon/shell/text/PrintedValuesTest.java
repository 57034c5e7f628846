package io.tenon.shell.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.text.Durations;
import io.tenon.api.text.Sizes;
import io.tenon.commands.Times;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operators can type every size, duration and time that the shell prints. */
class PrintedValuesTest {
    private static final Instant NOW = Instant.parse("2026-01-20T12:00:00Z");

    private static Optional<Instant> time(String text) {
        return Times.parse(text, NOW.atZone(ZoneId.systemDefault()));
    }

    @Test
    void printedSizeIsReadWithinItsRounding() {
        for (long bytes = Long.MAX_VALUE; bytes > 0; bytes /= 3) {
            String text = AmountFormat.bytes(bytes);
            assertEquals((double) bytes, (double) Sizes.parse(text).orElseThrow(), bytes * 0.05, text);
            assertEquals(Sizes.parse(text), Sizes.parseRate(text + "/s"), text);
        }
    }

    @Test
    void printedDurationIsReadWithinItsRounding() {
        for (long nanos = 1_000; nanos < Duration.ofDays(100).toNanos(); nanos *= 3) {
            String seconds = AmountFormat.seconds(Duration.ofNanos(nanos));
            String millis = AmountFormat.millis(Duration.ofNanos(nanos));
            assertEquals((double) nanos, (double) Durations.parse(seconds).orElseThrow().toNanos(), nanos < 1e10 ? 1e8 : 1e9, seconds);
            assertEquals((double) nanos, (double) Durations.parse(millis).orElseThrow().toNanos(), nanos < 1e7 ? 1e4 : 1e6, millis);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0S", "PT119S", "PT14M", "PT30H", "P3D", "P200D"})
    void printedTimeAndAgeAreReadExactly(Duration age) {
        Instant past = NOW.minus(age);
        assertEquals(Optional.of(past), time(TimeFormat.when(past, NOW).text()));
        assertEquals(Optional.of(past), time(TimeFormat.ago(past, NOW).text() + " ago"));
        assertEquals(Optional.of(past), time(past.toString()));
    }
}
