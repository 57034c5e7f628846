package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.testkit.disk.DiskState;
import io.tenon.testkit.disk.PowerLossDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestTest {
    @TempDir
    private Path directory;

    @Test
    void manifestIsReadAsWritten() throws IOException {
        Manifest manifest = new Manifest("mvstore", 3, 12);
        manifest.write(directory);
        assertEquals(Optional.of(manifest), Manifest.read(directory));
        assertEquals(directory.resolve("12-mvstore"), manifest.folder(directory));
    }

    @Test
    void missingManifestIsEmpty() throws IOException {
        assertEquals(Optional.empty(), Manifest.read(directory));
    }

    @Test
    void everyFlippedByteIsRefused() throws IOException {
        new Manifest("mvstore", 1, 1).write(directory);
        Path file = directory.resolve("MANIFEST");
        byte[] whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length - 1; at++) {
            byte[] damaged = whole.clone();
            for (int mask : new int[] {1, 0x80}) {
                damaged[at] = (byte) (whole[at] ^ mask);
                Files.write(file, damaged);
                String message = assertThrows(IOException.class, () -> Manifest.read(directory), "byte " + at).getMessage();
                assertTrue(message.contains(file.toString()), message);
            }
        }
    }

    @Test
    void failedWriteIsUndecidedIfTheNewManifestMaySurvive() throws IOException {
        Manifest before = new Manifest("mvstore", 1, 1);
        List<Boolean> undecided = new ArrayList<>();
        // The steps: create, write, sync, rename, sync the directory.
        for (int step = 1; step <= 5; step++) {
            PowerLossDisk disk = new PowerLossDisk(directory);
            before.write(disk.root());
            disk.failStep(step);
            undecided.add(assertThrows(IOException.class, () -> new Manifest("bolt", 1, 2).write(disk.root())) instanceof ManifestUndecidedException);
            for (DiskState state : disk.statesNow()) {
                assertTrue(Manifest.read(state.writeBelow(directory)).orElseThrow().equals(before) || undecided.getLast(), state.toString());
            }
        }
        assertEquals(List.of(false, false, false, true, true), undecided);
    }

    @Test
    void temporaryFileIsIgnored() throws IOException {
        Manifest manifest = new Manifest("mvstore", 1, 1);
        manifest.write(directory);
        Files.writeString(directory.resolve("MANIFEST.tmp"), "tenon man");
        assertEquals(Optional.of(manifest), Manifest.read(directory));
    }

    @Test
    void trialHasItsDocumentedLines() throws IOException {
        Manifest manifest = new Manifest("sqlite", 1, 2, Optional.of(new Manifest.Previous(new Manifest("mvstore", 2, 1), 1_201_741_824)));
        manifest.write(directory);
        assertEquals("""
                tenon manifest 1
                engine=sqlite
                format=1
                generation=2
                previous-engine=mvstore
                previous-format=2
                previous-generation=1
                max-log-bytes=1201741824
                crc32c=9f7bc6a2
                """, Files.readString(directory.resolve("MANIFEST")));
        assertEquals(Optional.of(manifest), Manifest.read(directory));
    }
}
