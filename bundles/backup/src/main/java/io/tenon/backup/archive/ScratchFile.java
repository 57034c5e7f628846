package io.tenon.backup.archive;

import io.tenon.spi.storage.session.DiskSpace;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** A temporary file without a name, so that no crash leaves it behind. It is written in chunks at its end. Used by one thread. */
final class ScratchFile implements Closeable {
    /** The disk may be that of a member, which needs space for its log. */
    private static final long MIN_FREE_BYTES = 256L << 20;
    private static final long CHECK_BYTES = 16L << 20;

    private final Path folder;
    private final FileChannel channel;
    private long sizeBytes;

    ScratchFile(Path folder) throws IOException {
        this.folder = folder;
        Path file = Files.createTempFile(folder, "recovery", ".tmp");
        try {
            channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } finally {
            Files.delete(file);
        }
    }

    /** Writes the remaining bytes, and returns their offset. */
    long append(ByteBuffer chunk) throws IOException {
        long offset = sizeBytes;
        if ((offset + chunk.remaining()) / CHECK_BYTES > offset / CHECK_BYTES && DiskSpace.of(folder).usableBytes() < MIN_FREE_BYTES) {
            throw new IOException(folder + " has too little free space for the index of a recovery");
        }
        while (chunk.hasRemaining()) {
            sizeBytes += channel.write(chunk, sizeBytes);
        }
        return offset;
    }

    /** Fills the whole buffer, and returns it ready to be read. */
    ByteBuffer read(long offset, ByteBuffer chunk) throws IOException {
        chunk.clear();
        while (chunk.hasRemaining()) {
            if (channel.read(chunk, offset + chunk.position()) < 0) {
                throw new EOFException("a temporary file in " + folder + " was cut off");
            }
        }
        return chunk.flip();
    }

    /** A list of records of one size in this file. Its last chunk stays in the heap, so a short list needs no disk. */
    final class RecordList {
        static final int CHUNK_RECORDS = 1_024;

        private final int recordBytes;
        private final List<Long> offsets = new ArrayList<>();
        private ByteBuffer last = ByteBuffer.allocate(0);

        RecordList(int recordBytes) {
            this.recordBytes = recordBytes;
        }

        /** Returns a buffer, into which the caller puts exactly one record. */
        ByteBuffer add() throws IOException {
            if (last.position() == CHUNK_RECORDS * recordBytes) {
                offsets.add(append(last.flip()));
                last.clear();
            } else if (!last.hasRemaining()) {
                last = ByteBuffer.allocate(Math.max(recordBytes, 2 * last.capacity())).put(last.flip());
            }
            return last;
        }

        int chunks() {
            return offsets.size() + 1;
        }

        /** Some records, in the order in which they were added. */
        ByteBuffer chunk(int number) throws IOException {
            return number == offsets.size() ? last.duplicate().flip() : read(offsets.get(number), ByteBuffer.allocate(CHUNK_RECORDS * recordBytes));
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
