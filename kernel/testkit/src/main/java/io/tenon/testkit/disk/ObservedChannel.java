package io.tenon.testkit.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file or directory, whose writes and syncs are reported to a {@link PowerLossDisk}. */
final class ObservedChannel extends FileChannel {
    private final FileChannel real;
    private final PowerLossDisk disk;
    private final PowerLossDisk.Inode inode;

    ObservedChannel(FileChannel real, PowerLossDisk disk, PowerLossDisk.Inode inode) {
        this.real = real;
        this.disk = disk;
        this.inode = inode;
    }

    private interface Write<T> {
        T run() throws IOException;
    }

    private <T> T observed(Write<T> write) throws IOException {
        disk.beginStep();
        T result = write.run();
        disk.onWritten(inode);
        return result;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        disk.beginStep();
        disk.onSynced(inode);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return observed(() -> real.write(source));
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        return observed(() -> real.write(sources, offset, length));
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        return observed(() -> real.write(source, position));
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) throws IOException {
        return observed(() -> real.transferFrom(source, position, count));
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        observed(() -> real.truncate(size));
        return this;
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException("writes to a mapped file cannot be observed");
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return real.read(target);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        return real.read(targets, offset, length);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return real.read(target, position);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        return real.transferTo(position, count, target);
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        real.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return real.size();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        return real.lock(position, size, shared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return real.tryLock(position, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }
}
