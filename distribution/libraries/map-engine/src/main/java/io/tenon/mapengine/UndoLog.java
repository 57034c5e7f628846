package io.tenon.mapengine;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The before-images of the rows that have changed since the oldest open view. The writer adds them before it changes the map, and a reader consults them after
 * it has read the map. So a reader that has seen a later state of a row always finds the earlier one here. One thread adds and prunes; any thread reads.
 */
final class UndoLog implements Closeable {
    /** Further values go to a file, because a compaction during a long snapshot may delete most of the store. Keys always stay in memory. */
    static final int MAX_MEMORY_BYTES = 8 << 20;
    /** Beyond this size of the keys, the oldest views are closed. The member would otherwise run out of memory during a slow snapshot. */
    static final long MAX_KEY_BYTES = 64L << 20;
    /** The views of this many newest commits are never closed, because requests read them. */
    static final int MIN_COMMITS = 16;
    /** The objects around a key. */
    private static final int ENTRY_BYTES = 130;

    private final NavigableMap<Version, Image> images = new ConcurrentSkipListMap<>(
            Comparator.comparing(Version::key, Arrays::compareUnsigned).thenComparingLong(Version::commit));
    /** The keys of {@link #images}, in the order of their commits. */
    private final Deque<Version> byAge = new ArrayDeque<>();
    /** Guarded by itself. Unlike a channel, it stays open when a reader is interrupted. */
    private final RandomAccessFile file;
    private long memoryBytes;
    private long imagesInFile;
    private long keyBytes;
    /** Views of earlier commits have lost images. It is raised before they are removed. */
    private volatile long firstCommit;

    private record Version(byte[] key, long commit) {
    }

    private sealed interface Image {
    }

    private record InMemory(Optional<byte[]> value) implements Image {
    }

    private record InFile(long position, int sizeBytes) implements Image {
    }

    UndoLog(Path path) throws IOException {
        file = new RandomAccessFile(path.toFile(), "rw");
        // Without a name, the file disappears with the process.
        Files.delete(path);
    }

    /** Records the stored value that a commit is about to replace. */
    void add(byte[] key, long commit, Optional<byte[]> before) throws IOException {
        Version version = new Version(key, commit);
        if (memoryBytes + sizeOf(before) <= MAX_MEMORY_BYTES) {
            memoryBytes += sizeOf(before);
            images.put(version, new InMemory(before));
        } else {
            images.put(version, append(before.orElseThrow()));
        }
        byAge.add(version);
        keyBytes += key.length + ENTRY_BYTES;
    }

    private static int sizeOf(Optional<byte[]> value) {
        return value.map(bytes -> bytes.length).orElse(0);
    }

    private InFile append(byte[] value) throws IOException {
        synchronized (file) {
            long position = file.length();
            file.seek(position);
            file.write(value);
            imagesInFile++;
            return new InFile(position, value.length);
        }
    }

    /** Forgets the images that no view of this commit or of a later one needs, and those beyond {@link #MAX_KEY_BYTES}. */
    void prune(long oldestCommit) throws IOException {
        while (!byAge.isEmpty() && (byAge.getFirst().commit <= oldestCommit
                || (keyBytes > MAX_KEY_BYTES && byAge.getLast().commit - byAge.getFirst().commit >= MIN_COMMITS))) {
            firstCommit = byAge.getFirst().commit;
            keyBytes -= byAge.getFirst().key.length + ENTRY_BYTES;
            if (images.remove(byAge.removeFirst()) instanceof InMemory image) {
                memoryBytes -= sizeOf(image.value);
            } else if (--imagesInFile == 0) {
                synchronized (file) {
                    file.setLength(0);
                }
            }
        }
    }

    /** False if a read of this commit that has just ended may have missed an image. */
    boolean reaches(long commit) {
        return commit >= firstCommit;
    }

    /** The first key in {@code [from, toExclusive)} that has an image. */
    Optional<byte[]> firstKey(byte[] from, byte[] toExclusive) {
        return Optional.ofNullable(images.ceilingKey(new Version(from, 0))).map(Version::key).filter(key -> Arrays.compareUnsigned(key, toExclusive) < 0);
    }

    /**
     * The stored value of a row as it was after a commit.
     *
     * @param newest was read from the map before this call
     */
    Optional<byte[]> valueAt(byte[] key, long commit, Optional<byte[]> newest) throws IOException {
        Map.Entry<Version, Image> next = images.ceilingEntry(new Version(key, commit + 1));
        if (next == null || !Arrays.equals(next.getKey().key, key)) {
            return newest;
        }
        return switch (next.getValue()) {
            case InMemory image -> image.value;
            case InFile image -> Optional.of(read(image));
        };
    }

    private byte[] read(InFile image) throws IOException {
        byte[] value = new byte[image.sizeBytes];
        synchronized (file) {
            file.seek(image.position);
            file.readFully(value);
        }
        return value;
    }

    @Override
    public void close() throws IOException {
        synchronized (file) {
            file.close();
        }
    }
}
