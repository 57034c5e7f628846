package io.tenon.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogTailTest {
    private final LogTail tail = new LogTail();
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final OutputStream out = tail.copying(log);

    @Test
    void linesLoseTheirColoursOnlyInTheTail() throws IOException {
        String entry = "\033[31merror\033[0m failed\n\tat here\n";
        out.write(entry.getBytes(UTF_8));
        assertEquals(List.of("error failed", "\tat here"), tail.get());
        assertEquals(entry, log.toString(UTF_8));
    }

    @Test
    void onlyTheNewestEntriesStayAndLongOnesAreCut() throws IOException {
        for (int entry = 0; entry < 100; entry++) {
            out.write(("x".repeat(2 * LogTail.MAX_ENTRY_BYTES) + "\n").getBytes(UTF_8));
        }
        out.write("last\n".getBytes(UTF_8));
        assertEquals(LogTail.MAX_BYTES / LogTail.MAX_ENTRY_BYTES, tail.get().size());
        assertEquals(LogTail.MAX_ENTRY_BYTES, tail.get().getFirst().length());
        assertEquals("last", tail.get().getLast());
    }
}
