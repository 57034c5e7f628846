package io.tenon.shell.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.encryption.KeyRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PromptHistoryTest {
    @TempDir
    private Path data;

    /** Returns the file that the prompt has used until encryption was turned on. */
    private Path encryptAfterACommand(Path home) throws IOException {
        PromptHistory history = new PromptHistory(home, ShellArguments.NodeSelector.Socket.in(data.toString()).path());
        Path file = history.file().orElseThrow();
        KeyRecord.PLAIN.changedTo(new KeyRecord.RecordedKey("1a2b3c4d", "/key")).write(Files.createDirectories(data.resolve("member/tenon")));
        assertEquals(Optional.empty(), history.file());
        return file;
    }

    @Test
    void commandsLeaveAnEncryptedDataDirectory() throws IOException {
        assertFalse(Files.exists(encryptAfterACommand(data)));
    }

    @Test
    void earlierCommandsStayInAnotherHome(@TempDir Path home) throws IOException {
        assertTrue(Files.exists(encryptAfterACommand(home)));
    }
}
