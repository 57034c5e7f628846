package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecycleBinTest {
    private static final int VALUE_BYTES = 100;

    @TempDir
    private Path folder;

    private RecycleBin open(long bytes) throws IOException {
        return RecycleBin.open(folder, new RecycleBin.Limits(bytes, Duration.ofHours(24), 1000));
    }

    private static DeletedKey key(long revision, long sub) {
        String value = ("value " + revision + "/" + sub + " ").repeat(VALUE_BYTES).substring(0, VALUE_BYTES);
        return new DeletedKey(new Place(revision, sub), ByteString.copyFromUtf8(value));
    }

    private static void save(RecycleBin bin, long revision, int keys) throws IOException {
        try (RecycleBin.Writer writer = bin.new Writer()) {
            for (int sub = 0; sub < keys; sub++) {
                writer.add(key(revision, sub));
            }
            writer.finish();
        }
    }

    private static List<DeletedKey> read(RecycleBin bin, Place from, long to) throws IOException {
        List<DeletedKey> found = new ArrayList<>();
        try (RecycleBin.Values values = bin.read(from, to)) {
            values.forEachRemaining(found::add);
        }
        return found;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    @Test
    void valuesComeBackInOrderAfterARestart() throws IOException {
        RecycleBin bin = open(100_000);
        save(bin, 5, 20);
        save(bin, 9, 3);
        assertTrue(files().size() > 3, "one part holds it all");
        RecycleBin again = open(100_000);
        assertEquals(23, again.size().keys());
        assertEquals(bin.size(), again.size());
        List<DeletedKey> all = read(again, Place.of(0), Long.MAX_VALUE);
        assertEquals(23, all.size());
        assertEquals(key(5, 0), all.getFirst());
        assertEquals(key(9, 2), all.getLast());
        assertEquals(List.of(key(5, 18), key(5, 19)), read(again, new Place(5, 18), 8));
        assertTrue(again.has(6, 9));
        assertFalse(again.has(6, 8));
    }

    @Test
    void oldestValuesMakeRoom() throws IOException {
        RecycleBin bin = open(5000);
        for (int revision = 1; revision <= 20; revision++) {
            save(bin, revision, 5);
            assertTrue(bin.size().sizeBytes() <= 5000);
        }
        assertFalse(bin.has(1, 10));
        assertEquals(key(20, 4), read(bin, Place.of(0), Long.MAX_VALUE).getLast());
        bin.trim(Instant.now().plus(Duration.ofHours(25)));
        assertEquals(0, bin.size().sizeBytes());
        assertEquals(List.of(), files());
    }

    @Test
    void unfinishedValuesAreRemoved() throws IOException {
        try (RecycleBin.Writer writer = open(100_000).new Writer()) {
            writer.add(key(1, 0));
        }
        assertEquals(List.of(), files());
        Files.writeString(folder.resolve("unfinished"), "of a crash");
        open(100_000);
        assertEquals(List.of(), files());
    }

    @Test
    void damagedValueIsNeverReturned() throws IOException {
        save(open(100_000), 3, 4);
        Path file = files().getFirst();
        byte[] intact = Files.readAllBytes(file);
        List<DeletedKey> all = List.of(key(3, 0), key(3, 1), key(3, 2), key(3, 3));
        for (int at = 0; at < intact.length; at++) {
            byte[] changed = intact.clone();
            changed[at]++;
            Files.write(file, changed);
            assertArePrefix(all, read(open(100_000), Place.of(0), 9), "changed at " + at);
            Files.write(file, Arrays.copyOf(intact, at));
            assertArePrefix(all, read(open(100_000), Place.of(0), 9), "cut at " + at);
        }
    }

    private static void assertArePrefix(List<DeletedKey> all, List<DeletedKey> found, String damage) {
        assertEquals(all.subList(0, found.size()), found, damage);
    }

    @Test
    void valuesOfAFileAreKnownDespiteAShorterFileWithinIt() throws IOException {
        RecycleBin bin = open(100_000);
        try (RecycleBin.Writer writer = bin.new Writer()) {
            writer.add(key(3, 0));
            writer.add(key(9, 0));
            writer.finish();
        }
        save(bin, 5, 1);
        assertTrue(bin.has(8, 20));
        assertFalse(bin.has(10, 20) || bin.has(1, 2));
    }

    @Test
    void valueInTwoFilesComesOnce() throws IOException {
        RecycleBin bin = open(100_000);
        save(bin, 5, 3);
        try (RecycleBin.Writer writer = bin.new Writer()) {
            for (DeletedKey key : List.of(key(5, 1), key(5, 2), key(7, 0))) {
                writer.add(key);
            }
            writer.finish();
        }
        assertEquals(List.of(key(5, 0), key(5, 1), key(5, 2), key(7, 0)), read(bin, Place.of(0), 9));
    }

    @Test
    void fileWithFewerValuesDoesNotReplaceOne() throws IOException {
        RecycleBin bin = open(100_000);
        save(bin, 5, 3);
        try (RecycleBin.Writer writer = bin.new Writer()) {
            writer.add(key(5, 0));
            writer.add(key(5, 2));
            writer.finish();
        }
        assertEquals(List.of(key(5, 0), key(5, 1), key(5, 2)), read(bin, Place.of(0), 9));
        assertEquals(1, files().size());
    }

    @Test
    void clockThatIsAheadAtTheStartRemovesNothing() throws IOException {
        save(open(100_000), 5, 3);
        Files.setLastModifiedTime(files().getFirst(), FileTime.from(Instant.now().minus(Duration.ofHours(25))));
        RecycleBin bin = open(100_000);
        assertEquals(3, bin.size().keys());
        bin.trim(Instant.now());
        assertEquals(0, bin.size().keys());
    }
}
