package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RunProgressTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

    /** Looks 25 times, once a second, at a load of 100 requests a second. */
    private String shownBy(RunProgress progress) {
        for (int second = 1; second <= 25; second++) {
            int done = 100 * second;
            progress.show(TimeUnit.SECONDS.toNanos(second), done, () -> done + " done");
        }
        progress.end();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void fileGetsOneLineEveryTenSeconds() {
        assertEquals("1000 done, 100 /s\n2000 done, 100 /s\n", shownBy(RunProgress.inFile(out, 0, 0)));
    }

    @Test
    void terminalLineIsRedrawnAndFinallyCleared() {
        String shown = shownBy(RunProgress.onTerminal(out, 0, 0));
        assertEquals(0, shown.chars().filter(letter -> letter == '\n').count());
        String[] drawn = shown.split("\r");
        assertEquals("2500 done, 100 /s", drawn[25].strip());
        assertEquals("", drawn[26].strip());
        assertEquals('\r', shown.charAt(shown.length() - 1));
    }
}
