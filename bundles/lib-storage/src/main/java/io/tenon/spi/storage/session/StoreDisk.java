package io.tenon.spi.storage.session;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** The bytes of one open file. An engine that writes through it is tested on disks that lose, tear or refuse writes. */
public interface StoreDisk extends Closeable {

    /** Fills {@code target} from {@code position}; stops early only at the end of the file. Thread-safe. */
    void read(ByteBuffer target, long position) throws IOException;

    /** Writes all of {@code source} at {@code position}. Called by one thread at a time. */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * When this returns, everything written before the call survives a power failure; the file's name does not, before its folder is synced. May run on another
     * thread during {@link #write}.
     */
    void sync() throws IOException;

    /** Called by the thread that writes. */
    void truncate(long sizeBytes) throws IOException;

    long sizeBytes() throws IOException;

    /** Called when the file has been renamed. */
    default void renamed(Path now) {
        // Only an implementation that reopens the file needs the name.
    }

    /** Opens the disk of a file. */
    @FunctionalInterface
    interface Opener {

        /** Creates an empty file if it is absent. */
        StoreDisk open(Path file) throws IOException;
    }
}
