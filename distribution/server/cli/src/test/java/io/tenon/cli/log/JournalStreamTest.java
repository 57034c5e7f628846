package io.tenon.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.testkit.process.NotifySocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalStreamTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @Test
    void linesHaveThePriorityOfTheirLevel() throws IOException {
        Path socket = folder.resolve("journal");
        try (var journal = new NotifySocket(socket.toString()); JournalStream stream = JournalStream.open(socket).orElseThrow()) {
            stream.write("{\"level\":\"warn\",\"msg\":\"ü\"}\n\n2026 ERROR x\n".getBytes(StandardCharsets.UTF_8));
            assertEquals("PRIORITY=4\nSYSLOG_IDENTIFIER=tenon\nMESSAGE\n\u001b\0\0\0\0\0\0\0{\"level\":\"warn\",\"msg\":\"ü\"}\n", journal.await(PATIENCE));
            assertEquals("PRIORITY=6\nSYSLOG_IDENTIFIER=tenon\nMESSAGE\n\f\0\0\0\0\0\0\0" + "2026 ERROR x\n", journal.await(PATIENCE));
        }
    }

    @Test
    void missingJournalIsEmptyAndClosedJournalFails() throws IOException {
        Path socket = folder.resolve("journal");
        assertEquals(Optional.empty(), JournalStream.open(socket));
        var journal = new NotifySocket(socket.toString());
        try (JournalStream stream = JournalStream.open(socket).orElseThrow()) {
            journal.close();
            Files.delete(socket);
            assertThrows(IOException.class, () -> stream.write('x'));
        }
    }
}
