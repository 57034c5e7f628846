package io.tenon.storage.mvstore.file;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.SFChunk;

/**
 * Reads pages past MVStore's cache, and reads ahead if they follow each other in a chunk. A list takes its rows in the order in which they were written. One
 * read for each would cost a system call, and whole blocks for a page that fills only a part of one.
 *
 * <p>A chunk never changes while a view refers to it, so the bytes that were read ahead stay right. Thread-safe.
 */
final class PageReadAhead {
    static final int MAX_AHEAD_BYTES = 64 << 10;
    /** A page still follows the last one across this many bytes, such as those of a branch or of a replaced row. */
    private static final int MAX_GAP_BYTES = 8 << 10;
    /** Each thread has one of these windows. Threads that share one only read more often. */
    private static final int WINDOWS = 8;
    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

    private final BlockFileStore file;
    private final AtomicReferenceArray<Window> windows = new AtomicReferenceArray<>(WINDOWS);

    /**
     * The last read of a thread.
     *
     * @param chunkEnd tells whether MVStore has moved the chunk
     * @param bytes    from {@code start} on; none unless it has read ahead, so that a repeated read of one page sees the disk
     */
    private record Window(SFChunk chunk, long chunkEnd, long start, int length, ByteBuffer bytes) {
    }

    PageReadAhead(BlockFileStore file) {
        this.file = file;
    }

    /** The result may share its array, which must not be changed. */
    ByteBuffer read(SFChunk chunk, long start, int length, long chunkEnd) {
        int place = (int) (Thread.currentThread().threadId() % WINDOWS);
        Window last = windows.getAcquire(place);
        boolean follows = last != null && last.chunk == chunk && last.chunkEnd == chunkEnd && start > last.start
                && start <= last.start + last.length + MAX_GAP_BYTES;
        if (follows && start + length <= last.start + last.bytes.capacity()) {
            return last.bytes.slice((int) (start - last.start), length);
        }
        // The window doubles, so a short run wastes at most as much as it has used.
        int wanted = follows ? (int) Math.min(Math.min(2L * last.length, MAX_AHEAD_BYTES), chunkEnd - start) : 0;
        ByteBuffer ahead = wanted > length ? readAhead(chunk, start, wanted) : NO_BYTES;
        windows.setRelease(place, new Window(chunk, chunkEnd, start, Math.max(length, ahead.capacity()), ahead));
        return ahead.capacity() > 0 ? ahead.slice(0, length) : file.readFully(chunk, start, length);
    }

    /** Damage to another page must not fail this one. If the page itself is damaged, its own read reports that. */
    private ByteBuffer readAhead(SFChunk chunk, long start, int length) {
        try {
            return file.readFully(chunk, start, length);
        } catch (MVStoreException damage) {
            return NO_BYTES;
        }
    }
}
