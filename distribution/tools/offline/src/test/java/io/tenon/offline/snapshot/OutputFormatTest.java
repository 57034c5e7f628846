package io.tenon.offline.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.text.Sizes;
import io.tenon.offline.command.OutputFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The expected texts are those of etcdutl 3.5. */
class OutputFormatTest {
    private static final List<OutputFormat.Figure> FIGURES = new SnapshotStatus(0x5c86d468, 43, 54, 24_576).figures();

    @Test
    void formatsMatchEtcdutl() {
        assertEquals("5c86d468, 43, 54, 25 kB", OutputFormat.SIMPLE.text(FIGURES));
        assertEquals("{\"hash\":1552340072,\"revision\":43,\"totalKey\":54,\"totalSize\":24576}", OutputFormat.JSON.text(FIGURES));
        assertEquals("\"Hash\" : 1552340072\n\"Revision\" : 43\n\"Keys\" : 54\n\"Size\" : 24576", OutputFormat.FIELDS.text(FIGURES));
        assertEquals("""
                +----------+----------+------------+------------+
                |   HASH   | REVISION | TOTAL KEYS | TOTAL SIZE |
                +----------+----------+------------+------------+
                | 5c86d468 |       43 |         54 |      25 kB |
                +----------+----------+------------+------------+""", OutputFormat.TABLE.text(FIGURES));
    }

    @Test
    void printedSizeIsReadWithinItsRounding() {
        for (long bytes = Long.MAX_VALUE; bytes > 0; bytes /= 3) {
            String text = Sizes.format(bytes);
            assertEquals((double) bytes, (double) Sizes.parse(text).orElseThrow(), bytes * 0.05, text);
        }
    }

    @Test
    void sizesAreRoundedAsGoDoes() {
        assertEquals(List.of("0 B", "9 B", "10 B", "999 B", "1.0 kB", "24 kB", "83 MB", "1.2 GB"),
                List.of(0L, 9L, 10L, 999L, 1000L, 24_500L, 82_854_982L, 1_234_567_890L).stream().map(Sizes::format).toList());
    }
}
