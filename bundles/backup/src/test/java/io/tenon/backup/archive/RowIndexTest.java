package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowIndexTest {
    @TempDir
    private Path folder;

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
