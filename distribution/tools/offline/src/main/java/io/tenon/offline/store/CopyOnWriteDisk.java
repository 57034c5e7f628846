package io.tenon.offline.store;

import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/**
 * Lets an engine open a store file that must not change. Reads come from that file, except for the blocks that the engine has written: those are in a sparse
 * temporary file. Thread-safe.
 */
final class CopyOnWriteDisk implements StoreDisk {
    private static final int BLOCK_BYTES = 4096;

    private final Path path;
    private final FileChannel original;
    private final FileChannel changes;
    private final BitSet changedBlocks = new BitSet();
    /** The original's bytes from here on were truncated. */
    private long originalBytes;
    private long sizeBytes;

    private CopyOnWriteDisk(Path path, FileChannel original, FileChannel changes) throws IOException {
        this.path = path;
        this.original = original;
        this.changes = changes;
        originalBytes = original.size();
        sizeBytes = originalBytes;
    }

    /** Opens the target of a symbolic link without changing it, and any other file as usual. The keys protect the written blocks. */
    static StoreDisk open(Path file, MemberKeys keys) throws IOException {
        if (!Files.isSymbolicLink(file)) {
            return FileDisk.open(file);
        }
        FileChannel original = FileChannel.open(file, StandardOpenOption.READ);
        try {
            return new CopyOnWriteDisk(file, original, FileChannel.open(keys.temporary(Files.createTempFile(file.getParent(), "changes", "")),
                    StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE));
        } catch (IOException failed) {
            original.close();
            throw failed;
        }
    }

    @Override
    public synchronized void read(ByteBuffer target, long position) throws IOException {
        long end = Math.min(sizeBytes, position + target.remaining());
        for (long at = position; at < end;) {
            int block = blockOf(at);
            boolean changed = changedBlocks.get(block);
            int other = changed ? changedBlocks.nextClearBit(block) : changedBlocks.nextSetBit(block);
            int count = (int) ((other < 0 ? end : Math.min(end, (long) other * BLOCK_BYTES)) - at);
            fill(target.slice(target.position(), count), changed ? changes : original, at, changed ? sizeBytes : originalBytes);
            target.position(target.position() + count);
            at += count;
        }
    }

    /** Reads the bytes before {@code end}, and fills the rest of the buffer with zeros. */
    private static void fill(ByteBuffer part, FileChannel file, long position, long end) throws IOException {
        part.limit(Math.clamp(end - position, 0, part.capacity()));
        int count = 0;
        while (part.hasRemaining() && count >= 0) {
            count = file.read(part, position + part.position());
        }
        part.limit(part.capacity()).put(new byte[part.remaining()]);
    }

    @Override
    public synchronized void write(ByteBuffer source, long position) throws IOException {
        long end = position + source.remaining();
        for (int block = blockOf(position); (long) block * BLOCK_BYTES < end; block++) {
            if (!changedBlocks.get(block)) {
                ByteBuffer copy = ByteBuffer.allocate(BLOCK_BYTES);
                fill(copy, original, (long) block * BLOCK_BYTES, originalBytes);
                writeFully(copy.flip(), (long) block * BLOCK_BYTES);
                changedBlocks.set(block);
            }
        }
        writeFully(source, position);
        sizeBytes = Math.max(sizeBytes, end);
    }

    private void writeFully(ByteBuffer source, long position) throws IOException {
        for (long at = position; source.hasRemaining();) {
            at += changes.write(source, at);
        }
    }

    private static int blockOf(long position) {
        return Math.toIntExact(position / BLOCK_BYTES);
    }

    @Override
    public void sync() {
        // The changes are discarded in any case.
    }

    @Override
    public synchronized void truncate(long toBytes) throws IOException {
        sizeBytes = Math.min(sizeBytes, toBytes);
        originalBytes = Math.min(originalBytes, toBytes);
        changes.truncate(toBytes);
    }

    @Override
    public synchronized long sizeBytes() {
        return sizeBytes;
    }

    /** Engines name their file by this. */
    @Override
    public String toString() {
        return path.toString();
    }

    @Override
    public void close() throws IOException {
        try (original) {
            changes.close();
        }
    }
}
