package io.tenon.api.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class JsonStringsTest {
    private static final String TEXT = "a\"\\/\n\r\t\b\f\0\037<>&\177ü\u2028\u2029\ud83d\ude00\ud800";

    /** In the expected text, a percent sign stands for a backslash. */
    private static void assertQuoted(String expected, JsonStrings style) {
        assertEquals('"' + expected.replace('%', '\\') + '"', style.quote(TEXT));
    }

    @Test
    void minimalStyleEscapesOnlyWhatJsonRequires() {
        assertQuoted("a%\"%%/%n%r%t%u0008%u000c%u0000%u001f<>&\177ü\u2028\u2029\ud83d\ude00\ud800", JsonStrings.MINIMAL);
    }

    @Test
    void logStyleEscapesDelAndLoneSurrogates() {
        assertQuoted("a%\"%%/%n%r%t%u0008%u000c%u0000%u001f<>&%u007fü\u2028\u2029\ud83d\ude00%ud800", JsonStrings.LOG);
    }

    @Test
    void goStyleEscapesHtmlAndLineSeparators() {
        assertQuoted("a%\"%%/%n%r%t%b%f%u0000%u001f%u003c%u003e%u0026\177ü%u2028%u2029\ud83d\ude00\ud800", JsonStrings.GO);
    }

    @Test
    void byteIsEscapedLikeItsCharacterWithoutAllocation() {
        for (int value = 0; value < 256; value++) {
            String character = String.valueOf((char) value);
            String escape = JsonStrings.MINIMAL.escapeOf((byte) value);
            assertEquals(JsonStrings.MINIMAL.quote(character), '"' + (escape.isEmpty() ? character : escape) + '"');
            assertSame(escape, JsonStrings.MINIMAL.escapeOf((byte) value));
        }
    }
}
