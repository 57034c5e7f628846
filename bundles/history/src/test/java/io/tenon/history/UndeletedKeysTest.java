package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UndeletedKeysTest {
    @TempDir
    private Path folder;
    private RecordedMember member;

    @BeforeEach
    void start() throws IOException {
        member = new RecordedMember(folder);
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    private UndeletedKeys keysOfFirstDeletion() throws IOException {
        DeletionRecorder recorder = member.open.recorder();
        return new UndeletedKeys(member.history, member.open.bin(), recorder, DeletedGroups.numbered(recorder.groups(), 1));
    }

    private List<String> wanted() throws IOException {
        List<String> wanted = new ArrayList<>();
        try (UndeletedKeys keys = keysOfFirstDeletion()) {
            for (Optional<PastKey> key = keys.next(); key.isPresent(); key = keys.next()) {
                wanted.add(key.get().kv().getKey().toStringUtf8() + " "
                        + (key.get().deletedAgain().getAsBoolean() ? "again" : key.get().kv().getValue().toStringUtf8()));
            }
            assertEquals(0, keys.gone());
        }
        return wanted;
    }

    @Test
    void keyThatWasDeletedAgainIsMarked() throws IOException {
        member.delete("admin", "/u/alice", "/u/bob");
        member.delete("reader", "/u/alice");
        assertEquals(List.of("/u/alice again", "/u/bob admin"), wanted());
        member.compact();
        member.restart();
        assertEquals(List.of("/u/alice again", "/u/bob admin"), wanted());
    }

    @Test
    void singleKeysComeOnceWithTheirNewestValue() throws IOException {
        member.delete("old", "/u/alice");
        member.delete("old", "/u/bob");
        member.delete("range", "/u/alice", "/u/bob");
        member.delete("new", "/u/alice");
        member.compact();
        assertEquals(List.of("/u/bob again", "/u/alice new"), wanted());
    }

    @Test
    void deletionDuringTheRestoreIsNoticed() throws IOException {
        member.delete("admin", "/u/alice", "/u/bob");
        try (UndeletedKeys keys = keysOfFirstDeletion()) {
            PastKey alice = keys.next().orElseThrow();
            assertFalse(alice.deletedAgain().getAsBoolean());
            member.delete("reader", "/u/alice");
            assertTrue(alice.deletedAgain().getAsBoolean());
        }
    }
}
