package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RowIndexTest {
    @TempDir
    private Path folder;

    /** The file has no name, so the test finds it among the open ones. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void guessedNameCannotBeConfirmedFromTheDisk() throws IOException, NoSuchAlgorithmException {
        ByteString key = ByteString.copyFromUtf8("/secrets/root");
        try (RowIndex index = new RowIndex(folder); DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (int revision = 0; revision <= ScratchFile.RecordList.CHUNK_RECORDS; revision++) {
                index.add(new Replay.KeyRow(revision, 0, false, key, 0, 0, ByteBuffer.allocate(0), Optional.empty()), RowIndex.Role.PUT);
            }
            String stored = "";
            for (Path link : open) {
                stored += isInFolder(link) ? HexFormat.of().formatHex(Files.readAllBytes(link)) : "";
            }
            assertFalse(stored.isEmpty());
            assertFalse(stored.contains(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key.toByteArray()), 0, Long.BYTES)));
        }
    }

    private boolean isInFolder(Path link) throws IOException {
        try {
            return Files.readSymbolicLink(link).startsWith(folder.toRealPath());
        } catch (NoSuchFileException closedMeanwhile) {
            return false;
        }
    }

    /** So many rows that every partition has chunks on the disk. */
    @Test
    void newestRowsAreFoundAmongMoreThanTheHeapHolds() throws IOException {
        Random random = new Random(1);
        Map<Integer, Long> newest = new HashMap<>();
        try (RowIndex index = new RowIndex(folder)) {
            for (long revision = 0; revision < 400_000; revision++) {
                int key = random.nextInt(50_000);
                boolean isDeleted = random.nextInt(4) == 0;
                newest.put(key, isDeleted ? -1 : revision);
                index.add(new Replay.KeyRow(revision, 0, isDeleted, ByteString.copyFromUtf8("k" + key), 0, 0, ByteBuffer.allocate(0), Optional.empty()),
                        isDeleted ? RowIndex.Role.DELETION : RowIndex.Role.PUT);
            }
            index.choose(RowIndex.Choice.NEWEST);
            List<Long> found = new ArrayList<>();
            RowIndex.Cursor cursor = index.new Cursor();
            for (Optional<RowIndex.Head> head = cursor.next(); head.isPresent(); head = cursor.next()) {
                found.add(head.get().revision());
            }
            assertEquals(newest.values().stream().filter(revision -> revision >= 0).sorted().toList(), found);
            assertArrayEquals(new String[0], folder.toFile().list());
        }
    }
}
