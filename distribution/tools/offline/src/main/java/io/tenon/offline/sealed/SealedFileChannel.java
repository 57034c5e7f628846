package io.tenon.offline.sealed;

import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

/**
 * A file of sealed blocks that are read and written at any position. The stored file has the size of the content, and then a slot for each block: the length
 * of the sealed bytes, and these bytes. A slot that was never written stands for zeros. No file outlives its process, so the format has no version.
 *
 * <p>Thread-safe. All channels of a file system share its monitor and keep nothing in memory, so each sees the writes of the others.
 */
final class SealedFileChannel extends FileChannel {
    /** A page of etcd's database. */
    private static final int BLOCK_BYTES = 4096;
    private static final int SLOT_BYTES = Short.BYTES + BLOCK_BYTES + DataKey.MAX_OVERHEAD_BYTES;
    private static final int TRANSFER_BYTES = 64 * BLOCK_BYTES;

    private final FileChannel stored;
    private final SealedFileSystem system;
    private long position;

    SealedFileChannel(FileChannel stored, SealedFileSystem system) {
        this.stored = stored;
        this.system = system;
    }

    @Override
    public int read(ByteBuffer target, long from) throws IOException {
        synchronized (system) {
            long end = Math.min(size(), from + target.remaining());
            if (end <= from) {
                return target.hasRemaining() ? -1 : 0;
            }
            for (long at = from; at < end;) {
                int offset = (int) (at % BLOCK_BYTES);
                int count = (int) Math.min(BLOCK_BYTES - offset, end - at);
                target.put(readBlock(at / BLOCK_BYTES), offset, count);
                at += count;
            }
            return (int) (end - from);
        }
    }

    @Override
    public int write(ByteBuffer source, long from) throws IOException {
        synchronized (system) {
            long at = from;
            while (source.hasRemaining()) {
                int offset = (int) (at % BLOCK_BYTES);
                int count = Math.min(BLOCK_BYTES - offset, source.remaining());
                byte[] block = count == BLOCK_BYTES ? new byte[BLOCK_BYTES] : readBlock(at / BLOCK_BYTES);
                source.get(block, offset, count);
                writeBlock(at / BLOCK_BYTES, block);
                at += count;
            }
            if (at > from && at > size()) {
                writeSize(at);
            }
            return (int) (at - from);
        }
    }

    @Override
    public long size() throws IOException {
        synchronized (system) {
            return readStored(0, Long.BYTES).getLong(0);
        }
    }

    @Override
    public FileChannel truncate(long sizeBytes) throws IOException {
        synchronized (system) {
            if (sizeBytes < size()) {
                // A later write beyond the end has to find zeros before it.
                long last = sizeBytes / BLOCK_BYTES;
                byte[] block = readBlock(last);
                Arrays.fill(block, (int) (sizeBytes % BLOCK_BYTES), BLOCK_BYTES, (byte) 0);
                writeBlock(last, block);
                stored.truncate(slotOffset(last + 1));
                writeSize(sizeBytes);
            }
            position = Math.min(position, sizeBytes);
            return this;
        }
    }

    private byte[] readBlock(long index) throws IOException {
        ByteBuffer slot = readStored(slotOffset(index), SLOT_BYTES);
        int length = Short.toUnsignedInt(slot.getShort(0));
        if (length > SLOT_BYTES - Short.BYTES) {
            throw new BrokenSealException("a block of a temporary file has " + length + " bytes");
        }
        return length == 0 ? new byte[BLOCK_BYTES] : system.key().open(slot.slice(Short.BYTES, length), bytesOf(index).array());
    }

    private void writeBlock(long index, byte[] block) throws IOException {
        byte[] sealed = system.key().seal(ByteBuffer.wrap(block), bytesOf(index).array());
        writeStored(slotOffset(index), ByteBuffer.allocate(SLOT_BYTES).putShort(0, (short) sealed.length).put(Short.BYTES, sealed));
    }

    private void writeSize(long sizeBytes) throws IOException {
        writeStored(0, bytesOf(sizeBytes));
    }

    private static long slotOffset(long index) {
        return Long.BYTES + index * SLOT_BYTES;
    }

    private static ByteBuffer bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    /** Bytes beyond the end are zeros. */
    private ByteBuffer readStored(long offset, int sizeBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
        int count = 0;
        while (bytes.hasRemaining() && count >= 0) {
            count = stored.read(bytes, offset + bytes.position());
        }
        return bytes;
    }

    private void writeStored(long offset, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            stored.write(bytes, offset + bytes.position());
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        synchronized (system) {
            int count = read(target, position);
            position += Math.max(0, count);
            return count;
        }
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        synchronized (system) {
            int count = write(source, position);
            position += count;
            return count;
        }
    }

    /** Fills only the first buffer that has space, which the contract allows. */
    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        return read(Arrays.stream(targets, offset, offset + length).filter(ByteBuffer::hasRemaining).findFirst().orElse(ByteBuffer.allocate(0)));
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        long count = 0;
        for (int at = offset; at < offset + length; at++) {
            count += write(sources[at]);
        }
        return count;
    }

    @Override
    public long position() {
        synchronized (system) {
            return position;
        }
    }

    @Override
    public FileChannel position(long next) {
        synchronized (system) {
            position = next;
            return this;
        }
    }

    @Override
    public long transferTo(long from, long count, WritableByteChannel target) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        read(piece, from);
        return target.write(piece.flip());
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long from, long count) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        source.read(piece);
        return write(piece.flip(), from);
    }

    @Override
    public void force(boolean withMetadata) {
        // The key is lost with the process, so a durable file would be of no use.
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long from, long sizeBytes) {
        throw new UnsupportedOperationException("an encrypted temporary file cannot be mapped");
    }

    @Override
    public FileLock lock(long from, long sizeBytes, boolean shared) throws IOException {
        return stored.lock(from, sizeBytes, shared);
    }

    @Override
    public FileLock tryLock(long from, long sizeBytes, boolean shared) throws IOException {
        return stored.tryLock(from, sizeBytes, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        stored.close();
    }
}
