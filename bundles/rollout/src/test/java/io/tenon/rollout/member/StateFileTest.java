package io.tenon.rollout.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.SavedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFileTest {
    @TempDir
    Path folder;

    private StateFile file() {
        return new StateFile(folder.resolve("rollout/STATE"));
    }

    private static SavedState example() {
        ChoiceSubject prefixes = ChoiceSubject.setting("tenon-protect");
        String text = "/ä \"quoted\"\ncrc32c=";
        List<ChoiceEdit> first = List.of(ClusterChoices.NONE.edit(prefixes, "", Optional.of(text)),
                ClusterChoices.NONE.edit(ChoiceSubject.state("api-v2"), "m3", Optional.of(ChoiceSubject.RUNNING)),
                ClusterChoices.NONE.edit(ChoiceSubject.jar("lease"), "", Optional.of("0.3.1 sha256:" + "ab".repeat(32))));
        List<ChoiceEdit> second = List.of(new ChoiceEdit(ChoiceSubject.ENGINE, "", Optional.of("mvstore"), Optional.of("rocksdb")));
        var ended = new Rollout(new ChangeRequest("a", "unix:etcd at m1", "apply", 1, first, Optional.empty(), List.of("m2"), 0, false), ChangeImpact.CODE,
                30_000, 1, new Rollout.Steps(0, 2, List.of(-3L, 1L), List.of(2L), List.of()), Optional.empty(), Optional.empty());
        var running = new Rollout(new ChangeRequest("b", "unix:etcd at m1", "storage rocksdb", 2, second, Optional.of(5L), List.of(), 0, false),
                ChangeImpact.CODE, 5, 2, new Rollout.Steps(0, 1, List.of(), List.of(), List.of(Long.MIN_VALUE)), Optional.of("m2: a call fails"), Optional.empty());
        return new SavedState(new ClusterRecord(new ClusterRecord.Version(4, 9), ClusterChoices.NONE.with(first), Optional.of(running), List.of(ended)), true,
                Optional.of(new SavedState.TrialNote("b", 1, Set.of(ChoiceSubject.ENGINE), "mvstore", ChangeImpact.CODE)), Set.of(prefixes), Map.of(prefixes, text));
    }

    private static byte[] golden() throws IOException {
        try (InputStream bytes = StateFileTest.class.getResourceAsStream("/golden/rollout-1/STATE")) {
            return bytes.readAllBytes();
        }
    }

    @Test
    void absentFileIsAnEmptyState() throws IOException {
        assertEquals(SavedState.NONE, file().read());
        assertFalse(Files.exists(folder.resolve("rollout")));
    }

    @Test
    void writtenStateIsReadBack() throws IOException {
        file().write(example());
        assertEquals(example(), file().read());
    }

    @Test
    void formatOneIsRead() throws IOException {
        assertEquals(example(), new StateFile(Files.write(folder.resolve("STATE"), golden())).read());
    }

    @Test
    void everyChangedOrMissingByteIsReported() throws IOException {
        byte[] intact = golden();
        StateFile file = new StateFile(folder.resolve("STATE"));
        for (int index = 0; index < intact.length; index += 7) {
            byte[] changed = intact.clone();
            changed[index] ^= 1;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(intact, index))) {
                Files.write(file.file(), damaged);
                assertTrue(assertThrows(IOException.class, file::read).getMessage().startsWith(file.file() + " cannot be read"));
            }
        }
    }
}
