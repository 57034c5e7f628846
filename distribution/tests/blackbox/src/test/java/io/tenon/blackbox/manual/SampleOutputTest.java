package io.tenon.blackbox.manual;

import static io.tenon.blackbox.manual.SampleOutput.matches;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SampleOutputTest {
    @Test
    void ellipsisMatchesAnyText() {
        assertTrue(matches("…\ntook … s\n", "a\nb\ntook 3 s\n"));
        assertTrue(matches("", ""));
        assertFalse(matches("", "a warning\n"));
        assertFalse(matches("took …\n", "took 3 s\nan error\n"));
        assertFalse(matches("…\na.c\n", "abc\n"));
    }

    @Test
    void idsTimesAndSizesMayDiffer() {
        assertTrue(matches("5c86d468  02:55:01  0.4 s  12 B\n", "9c01b7aa    12-31 23:59:59  2 min  1.5 KiB\n"));
    }

    @Test
    void countsWordsAndKindsOfValuesMustAgree() {
        assertFalse(matches("3 keys\n", "4 keys\n"));
        assertFalse(matches("5c86d468  agrees\n", "5c86d468  differs\n"));
        assertFalse(matches("12 B\n", "12 s\n"));
        assertFalse(matches("https://127.0.0.1:2379\n", "https://127.0.0.1:2380\n"));
    }
}
