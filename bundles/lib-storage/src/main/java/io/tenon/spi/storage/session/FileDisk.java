package io.tenon.spi.storage.session;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * A file of the file system. It is read by position and not mapped: if another process truncates a mapped file, the whole process crashes, and mapped memory
 * counts against none of our limits.
 *
 * <p>When a thread is interrupted in a channel of the JDK, the channel closes for all threads. Then the file is reopened, so that one cancelled reader does not
 * close the store for all others. If its name leads to another file, because a rewritten one has replaced it, a second descriptor that threads cannot close
 * takes over, for one reader at a time.
 */
public final class FileDisk implements StoreDisk {
    private final Object identity;
    private final RandomAccessFile spare;
    private volatile Path file;
    /** Replaced under this object's monitor after an interrupt has closed it. */
    private volatile FileChannel channel;
    private volatile boolean closed;

    /** An operation on a channel; may be repeated. */
    private interface Operation {
        void on(FileChannel channel) throws IOException;
    }

    private FileDisk(Path file, FileChannel channel, RandomAccessFile spare) throws IOException {
        this.file = file;
        this.channel = channel;
        this.spare = spare;
        identity = identity(file);
    }

    /** Opens a file for reading and writing; creates an empty one if it is absent. */
    public static FileDisk open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            return new FileDisk(file, channel, new RandomAccessFile(file.toFile(), "rw"));
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
    }

    private static Object identity(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file : key;
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        uninterrupted(open -> {
            target.position(start);
            long at = position;
            int count = 0;
            while (target.hasRemaining() && count >= 0) {
                count = open.read(target, at);
                at += count;
            }
        }, () -> readSpare(target.position(start), position));
    }

    private void readSpare(ByteBuffer target, long position) throws IOException {
        byte[] bytes = new byte[target.remaining()];
        spare.seek(position);
        int count = 0;
        int filled = 0;
        while (filled < bytes.length && count >= 0) {
            filled += count;
            count = spare.read(bytes, filled, bytes.length - filled);
        }
        target.put(bytes, 0, filled);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        int start = source.position();
        uninterrupted(open -> {
            source.position(start);
            long at = position;
            while (source.hasRemaining()) {
                at += open.write(source, at);
            }
        }, FileDisk::nameless);
    }

    @Override
    public void sync() throws IOException {
        uninterrupted(open -> open.force(false), () -> spare.getFD().sync());
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        uninterrupted(open -> open.truncate(sizeBytes), FileDisk::nameless);
    }

    @Override
    public long sizeBytes() throws IOException {
        long[] size = new long[1];
        uninterrupted(open -> size[0] = open.size(), () -> size[0] = spare.length());
        return size[0];
    }

    @Override
    public void renamed(Path now) {
        file = now;
    }

    private static void nameless() throws IOException {
        throw new ClosedChannelException();
    }

    /** The alternative if the file cannot be reopened. */
    private interface Instead {
        void run() throws IOException;
    }

    private void uninterrupted(Operation operation, Instead instead) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                FileChannel open = channel;
                try {
                    operation.on(open);
                    return;
                } catch (ClosedChannelException interruptedHereOrElsewhere) {
                    interrupted |= Thread.interrupted();
                }
                if (!reopen(open)) {
                    withSpare(instead);
                    return;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private synchronized void withSpare(Instead instead) throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        instead.run();
    }

    /** @return false if the name leads to another file */
    private synchronized boolean reopen(FileChannel broken) throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (channel != broken) {
            return true;
        }
        try {
            if (!identity.equals(identity(file))) {
                return false;
            }
            channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
            return true;
        } catch (NoSuchFileException gone) {
            return false;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        try (spare) {
            channel.close();
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
