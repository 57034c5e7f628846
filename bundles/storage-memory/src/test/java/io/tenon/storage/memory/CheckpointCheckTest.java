package io.tenon.storage.memory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.testkit.storage.CommitScript;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of the checkpoint of an open store. */
class CheckpointCheckTest {
    private static final EngineOptions OPTIONS = new EngineOptions(0, false);
    private static final long PIECE_BYTES = 4_096;

    @TempDir
    Path folder;
    private final CommitScript script = new CommitScript(3, 80);
    private Path checkpoint;

    @BeforeEach
    void fill() throws Exception {
        checkpoint = folder.resolve("checkpoint");
        try (EngineSession session = new MemoryEngine().open(folder, OPTIONS)) {
            script.commit(session, 1, 10);
        }
    }

    private static long checkAll(EngineSession session) throws EngineException {
        long bytes = 0;
        for (long piece = session.checkFiles(PIECE_BYTES); piece > 0; piece = session.checkFiles(PIECE_BYTES)) {
            bytes += piece;
        }
        return bytes;
    }

    @Test
    void intactCheckpointIsReadAndNotWritten() throws Exception {
        try (EngineSession session = new MemoryEngine().open(folder, OPTIONS)) {
            for (int commit = 11; commit <= 12; commit++) {
                Files.setLastModifiedTime(checkpoint, FileTime.fromMillis(0));
                assertEquals(Files.size(checkpoint), checkAll(session));
                assertEquals(FileTime.fromMillis(0), Files.getLastModifiedTime(checkpoint));
                script.commit(session, commit, commit);
                session.flush();
            }
        }
    }

    @Test
    void damagedCheckpointIsWrittenAgain() throws Exception {
        byte[] intact = Files.readAllBytes(checkpoint);
        byte[] flipped = intact.clone();
        flipped[flipped.length / 2] ^= 1;
        try (EngineSession session = new MemoryEngine().open(folder, OPTIONS)) {
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, 100))) {
                Files.write(checkpoint, damaged);
                checkAll(session);
                assertArrayEquals(intact, Files.readAllBytes(checkpoint));
            }
        }
    }

    @Test
    void flushEndsARunningCheck() throws Exception {
        try (EngineSession session = new MemoryEngine().open(folder, OPTIONS)) {
            assertEquals(PIECE_BYTES, session.checkFiles(PIECE_BYTES));
            script.commit(session, 11, 11);
            session.flush();
            assertEquals(0, checkAll(session));
            assertEquals(Files.size(checkpoint), checkAll(session));
        }
    }
}
