package io.tenon.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.encryption.Keyring;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.session.DiskSpace;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Keeps the values of one restore, which writes them in another order than it reads them. Used by one thread; blocks on the disk. */
final class ValueSpool implements Closeable {
    /** Further values go to a file. A small restore so works on a full disk, too. */
    static final int MAX_HEAP_BYTES = 8 << 20;
    /** The log and the engine need what is left of the disk. */
    private static final long MIN_FREE_BYTES = 256L << 20;
    private static final long BYTES_BETWEEN_CHECKS = 16L << 20;

    private final Path folder;
    private final Keyring keyring;
    private Optional<FileChannel> file = Optional.empty();
    /** Taken with the first value for the file, so that a small restore does not delay a change of the key. */
    private Optional<Keyring.Use> use = Optional.empty();
    private long heapBytes;
    private long fileBytes;
    private long nextCheckBytes;

    ValueSpool(Path folder, Keyring keyring) {
        this.folder = folder;
        this.keyring = keyring;
    }

    /** Returns the way to read the value again. Both fail with an {@link UncheckedIOException}. */
    Supplier<ByteString> add(ByteString value) {
        if (heapBytes + value.size() <= MAX_HEAP_BYTES) {
            heapBytes += value.size();
            return () -> value;
        }
        use = use.or(() -> Optional.of(keyring.use()));
        long position = fileBytes;
        ByteBuffer plain = value.asReadOnlyByteBuffer();
        ByteBuffer bytes = key().map(key -> ByteBuffer.wrap(key.seal(plain, context(position)))).orElse(plain);
        int length = bytes.remaining();
        try {
            write(bytes);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return () -> read(position, length);
    }

    private Optional<DataKey> key() {
        return use.flatMap(Keyring.Use::key);
    }

    private static byte[] context(long position) {
        return ("tenon restore " + position).getBytes(StandardCharsets.US_ASCII);
    }

    private void write(ByteBuffer bytes) throws IOException {
        if (fileBytes >= nextCheckBytes) {
            DiskSpace.of(folder).require(MIN_FREE_BYTES);
            nextCheckBytes = fileBytes + BYTES_BETWEEN_CHECKS;
        }
        if (file.isEmpty()) {
            // On Linux the name is removed at once, so not even a crash leaves the values behind.
            file = Optional.of(FileChannel.open(folder.resolve("restore-" + UUID.randomUUID() + ".tmp"), Set.of(StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE), RecordFile.OWNER_ONLY));
        }
        while (bytes.hasRemaining()) {
            fileBytes += file.get().write(bytes, fileBytes);
        }
    }

    private ByteString read(long position, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            while (bytes.hasRemaining()) {
                if (file.orElseThrow().read(bytes, position + bytes.position()) < 0) {
                    throw new EOFException("the temporary file of the restore ends early");
                }
            }
            return UnsafeByteOperations.unsafeWrap(key().isPresent() ? key().get().open(bytes.flip(), context(position)) : bytes.array());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (file.isPresent()) {
                file.get().close();
            }
        } finally {
            use.ifPresent(Keyring.Use::close);
        }
    }
}
