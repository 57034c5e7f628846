package io.tenon.api.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"0|PT0S", "2w|P14D", "1h30m|PT90M", "1.5d|PT36H", "10 minutes|PT10M", "1 Hour 5 Secs|PT1H5S", "-1d12h|-PT36H",
        "12h1d|PT36H", "1,250 ms|PT1.25S", "0.25 ms|PT0.00025S", "2 min 5 s|PT125S", "3 days|P3D", "PT1M30S|PT90S", "PT-0.5S|-PT0.5S"})
    void usualSpellingIsRead(String text, Duration expected) {
        assertEquals(Optional.of(expected), Durations.parse(text));
    }

    @ParameterizedTest
    @CsvSource({"7D, P7D", "2 weeks 1 day, P15D", "1w1d12h, PT204H", "' 12H ', PT12H", "5min, PT5M", "5 MIN, PT5M", "5Ms, PT0.005S",
        "2 d 1 h 3 min 4 s, P2DT1H3M4S", "999999s, PT999999S"})
    void caseAndSpacesBetweenPartsAreIgnored(String text, Duration expected) {
        assertEquals(Optional.of(expected), Durations.parse(text));
    }

    @Test
    void durationOfGoKeepsItsMeaning() {
        Random random = new Random(1);
        List<String> units = List.of("ns", "us", "µs", "μs", "ms", "s", "m", "h");
        for (int round = 0; round < 2_000; round++) {
            var text = new StringBuilder(List.of("", "", "+", "-").get(random.nextInt(4)));
            for (int parts = 1 + random.nextInt(3); parts > 0; parts--) {
                int whole = random.nextInt(800_000);
                int fraction = random.nextInt(1_000_000);
                text.append(List.of("" + whole, "0" + whole, whole + ".", "." + fraction, whole + "." + fraction).get(random.nextInt(5)));
                text.append(units.get(random.nextInt(units.size())));
            }
            assertEquals(Optional.of(Flags.etcdDuration(text.toString())), Durations.parse(text.toString()), text.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"9999w99999d", "99999999999999999999999h", "2000000h2000000h2000000h", "99999999999.5w", "P999999D"})
    void hugeDurationIsReadAsTheMaximum(String text) {
        assertEquals(Optional.of(Durations.MAX), Durations.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "-", "5", "00", "h", "1h30", "1d5", "1,5h", "0,250s", "1 5m", "1y", "1 month", "1e3s", "--5s", "1h-5m", ".s", "p",
        "5m ago", "1d-2h", "1d+2h", "1d0", "1 0d", "1d 1 0h"})
    void otherTextIsNoDuration(String text) {
        assertEquals(Optional.empty(), Durations.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1M", "12 M", "1.5M", "1H30M", "1M2d", "-3M"})
    void capitalMIsRefusedWithAdvice(String text) {
        assertEquals(Optional.empty(), Durations.parse(text));
        assertEquals("; a capital M is ambiguous, so write 1m for a minute, or 30d for a month", Durations.advice(text));
    }

    @Test
    void overlongTextIsNoDuration() {
        assertEquals(Optional.empty(), Durations.parse("1" + ",000".repeat(100_000) + "s"));
    }
}
