package io.tenon.storage.memory;

import io.tenon.api.memory.StateTooLargeException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.export.CanonicalReader;
import io.tenon.spi.storage.export.CanonicalWriter;
import io.tenon.spi.storage.session.StoreErrors;
import io.tenon.spi.storage.session.StoreFolder;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/** The folder of a session: {@code checkpoint}, {@code checkpoint.new} while it is being written, and {@code lock}. */
final class CheckpointFolder implements AutoCloseable {
    private static final int READ_BUFFER_BYTES = 1 << 20;

    private final StoreFolder folder;
    private final Path checkpoint;
    private final Path made;
    /** The CRC-32C of the checkpoint as it was loaded or saved; empty without a checkpoint. */
    private OptionalLong checksum = OptionalLong.empty();
    /** The part of the checkpoint that {@link #check} has read, and its CRC-32C. */
    private long checkedBytes;
    private final CRC32C checked = new CRC32C();
    /** A new checkpoint ends a running check, which frequent flushes would otherwise never let end. */
    private boolean replacedDuringCheck;

    CheckpointFolder(StoreFolder folder) {
        this.folder = folder;
        checkpoint = folder.path().resolve("checkpoint");
        made = folder.path().resolve("checkpoint.new");
    }

    Path path() {
        return folder.path();
    }

    /** Loads the last checkpoint; an empty folder has an empty state. */
    MemoryState load() throws IOException {
        Files.deleteIfExists(made);
        if (!Files.exists(checkpoint)) {
            folder.requireEmpty(checkpoint);
            return MemoryState.EMPTY;
        }
        CRC32C crc = new CRC32C();
        try (InputStream in = new BufferedInputStream(new CheckedInputStream(Files.newInputStream(checkpoint), crc), READ_BUFFER_BYTES)) {
            MemoryState.Builder rows = new MemoryState.Builder(MemoryState.EMPTY);
            // No length in the file can exceed the size of the file.
            new CanonicalReader(in, Files.size(checkpoint)).read((bucket, key, value) -> {
                rows.put(bucket, key, value);
                if (rows.heapBytes() / MemoryState.COPIES > StateTooLargeException.maxLoadedBytes()) {
                    throw new IOException(new StateTooLargeException(Math.max(rows.heapBytes(), MemoryState.COPIES * checkpointBytes())).getMessage());
                }
            });
            checksum = OptionalLong.of(crc.getValue());
            return rows.done();
        } catch (EngineCorruptException damage) {
            throw StoreErrors.corrupt(damage.getMessage(), checkpoint, damage);
        }
    }

    /** Replaces the checkpoint; durable on return. Returns its size in bytes. */
    long save(MemoryState state) throws IOException {
        CRC32C crc = new CRC32C();
        try (OutputStream out = new CheckedOutputStream(Files.newOutputStream(made), crc)) {
            new CanonicalWriter(out).write(state);
        }
        folder.sync(made);
        folder.rename(made, checkpoint);
        checksum = OptionalLong.of(crc.getValue());
        replacedDuringCheck = checkedBytes > 0;
        return checkpointBytes();
    }

    /**
     * Reads the next piece of the checkpoint. Returns its length, and 0 at the end.
     *
     * @throws IOException the file cannot be read, or has other bytes than were written
     */
    long check(long maxBytes) throws IOException {
        int pieceBytes = 0;
        try {
            if (checksum.isPresent() && !replacedDuringCheck) {
                pieceBytes = checkPiece(Math.clamp(maxBytes, 1, READ_BUFFER_BYTES));
            }
            return pieceBytes;
        } finally {
            if (pieceBytes == 0) {
                checkedBytes = 0;
                checked.reset();
                replacedDuringCheck = false;
            }
        }
    }

    private int checkPiece(int maxBytes) throws IOException {
        byte[] piece;
        try (InputStream in = Files.newInputStream(checkpoint)) {
            in.skipNBytes(checkedBytes);
            piece = in.readNBytes(maxBytes);
        }
        checked.update(piece);
        checkedBytes += piece.length;
        if (piece.length == 0 && checked.getValue() != checksum.orElseThrow()) {
            throw new IOException("the checksum of " + checkpoint + " is wrong");
        }
        return piece.length;
    }

    long checkpointBytes() throws IOException {
        return Files.exists(checkpoint) ? Files.size(checkpoint) : 0;
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
