package io.tenon.offline.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ProgressLineTest {

    @Test
    void lineIsClearedAtTheEnd() {
        ByteArrayOutputStream terminal = new ByteArrayOutputStream();
        ProgressLine progress = ProgressLine.on(new PrintStream(terminal, true, StandardCharsets.UTF_8));
        progress.begin("copying", 1_000);
        progress.advance(10);
        progress.begin("checking");
        progress.end();
        progress.end();
        assertEquals("\rchecking ...\r            \r", terminal.toString(StandardCharsets.UTF_8), "what takes no time is not told of");
    }
}
