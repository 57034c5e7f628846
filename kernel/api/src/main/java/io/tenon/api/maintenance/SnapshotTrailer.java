package io.tenon.api.maintenance;

import io.tenon.api.encryption.EncryptableFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The end of a snapshot: etcd's database is followed by its SHA-256. A database that was copied from a data directory has no trailer. Callable from any thread;
 * the methods with a file or a stream block.
 */
public final class SnapshotTrailer {
    public static final int BYTES = 32;
    /** A database consists of whole sectors, so the size of a file tells whether a trailer follows. */
    private static final int SECTOR_BYTES = 512;
    private static final int PIECE_BYTES = 1 << 20;

    private SnapshotTrailer() {
    }

    /** True if a file of this size is a database with a trailer. */
    public static boolean isPresent(long fileBytes) {
        return fileBytes % SECTOR_BYTES == BYTES;
    }

    /** True if a file of this size is a database alone. If this and {@link #isPresent} are both false, the file is truncated or no database. */
    public static boolean isBareDatabase(long fileBytes) {
        return fileBytes % SECTOR_BYTES == 0;
    }

    /** Computes the trailer, for a caller that sends the database and the trailer separately. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java platform has SHA-256", missing);
        }
    }

    /** Writes a whole database. */
    @FunctionalInterface
    public interface Database {
        /** Leaves the stream open. */
        void writeTo(OutputStream stream) throws IOException;
    }

    /** Writes a database and its trailer. The target is neither flushed nor closed. */
    public static void write(Database database, OutputStream target) throws IOException {
        MessageDigest digest = newDigest();
        database.writeTo(new DigestOutputStream(target, digest));
        target.write(digest.digest());
    }

    /** Receives a database in pieces of at most 1 MiB. An exception ends the reading. */
    @FunctionalInterface
    public interface Pieces {
        /** @param piece begins with {@code count} bytes of the database; valid only during the call */
        void accept(byte[] piece, int count) throws IOException;
    }

    /**
     * Reads the database of a file, and ignores the trailer.
     *
     * @throws EOFException the file is shorter than the database
     */
    public static void readUnchecked(EncryptableFile file, long databaseBytes, Pieces pieces) throws IOException {
        read(file, databaseBytes, pieces);
    }

    /**
     * Reads the database of a file, and then compares it with the trailer.
     *
     * @throws MismatchException the trailer is incomplete, is followed by more bytes, or is not the hash of the database
     * @throws EOFException      the file is shorter than the database
     */
    public static void readChecked(EncryptableFile file, long databaseBytes, Pieces pieces) throws IOException {
        MessageDigest digest = newDigest();
        byte[] stored = read(file, databaseBytes, (piece, count) -> {
            digest.update(piece, 0, count);
            pieces.accept(piece, count);
        });
        byte[] computed = digest.digest();
        if (!Arrays.equals(stored, computed)) {
            throw new MismatchException(file, stored, computed);
        }
    }

    /** Returns the bytes behind the database, up to one more than a trailer has. */
    private static byte[] read(EncryptableFile file, long databaseBytes, Pieces pieces) throws IOException {
        try (InputStream bytes = Channels.newInputStream(file.open())) {
            byte[] piece = new byte[PIECE_BYTES];
            for (long left = databaseBytes; left > 0;) {
                int count = bytes.read(piece, 0, (int) Math.min(piece.length, left));
                if (count < 0) {
                    throw new EOFException(file + " was cut off while it was read");
                }
                pieces.accept(piece, count);
                left -= count;
            }
            return bytes.readNBytes(BYTES + 1);
        }
    }

    /** The database or the trailer of a snapshot is damaged. */
    public static final class MismatchException extends IOException {
        private static final long serialVersionUID = 1L;

        private final byte[] stored;
        private final byte[] computed;

        private MismatchException(EncryptableFile file, byte[] stored, byte[] computed) {
            super(file + " is damaged: it ends with " + HexFormat.of().formatHex(stored) + ", but its SHA-256 is " + HexFormat.of().formatHex(computed));
            this.stored = stored;
            this.computed = computed;
        }

        /** The trailer in the file. */
        public byte[] stored() {
            return stored.clone();
        }

        /** The hash of the database in the file. */
        public byte[] computed() {
            return computed.clone();
        }
    }
}
