package io.tenon.backup.archive;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the wanted version of each key among the rows of a replay, without all keys in the heap. The rows are spread over partitions on the disk by a hash of
 * their key, and one partition at a time is read into the heap. So the heap has one bit for each row, and a 256th of the keys. Used by one thread.
 */
final class RowIndex implements Closeable {
    private static final int PARTITIONS = 256;
    /** 128 bits of the key's salted SHA-256, the number of the row, and its role. */
    private static final int KEY_BYTES = 21;
    private static final int HEAD_BYTES = 36;
    private static final int SALT_BYTES = 16;
    private static final int NONE = -1;

    private final ScratchFile file;
    private final ScratchFile.RecordList heads;
    private final List<ScratchFile.RecordList> partitions = new ArrayList<>();
    private final MessageDigest sha256;
    /** Only in memory, so that a guessed name of a key cannot be confirmed from the disk. */
    private final byte[] salt = new byte[SALT_BYTES];
    private final BitSet chosen = new BitSet();
    private final BitSet deletedAgain = new BitSet();
    private int rows;

    /** What a row means for its key. */
    enum Role {
        PUT, DELETION,
        /** A deletion that is to be undone. */
        CHOSEN_DELETION
    }

    /** Which version of a key is wanted. */
    enum Choice {
        /** The newest one, unless the key was deleted. */
        NEWEST,
        /** The one before its last chosen deletion. */
        DELETED
    }

    /** A chosen row, and its place in the records of an object. */
    record Head(long revision, long sub, long lease, int object, int offset, int length, boolean deletedAgain) {
    }

    private record KeyHash(long high, long low) {
    }

    /** The numbers of two rows of a key. */
    private static final class Versions {
        private int newest = NONE;
        private int deleted = NONE;
        private boolean deletedAgain;
    }

    RowIndex(Path folder) throws IOException {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java platform has SHA-256", missing);
        }
        new SecureRandom().nextBytes(salt);
        file = new ScratchFile(folder);
        heads = file.new RecordList(HEAD_BYTES);
        for (int number = 0; number < PARTITIONS; number++) {
            partitions.add(file.new RecordList(KEY_BYTES));
        }
    }

    void add(Replay.KeyRow row, Role role) throws IOException {
        if (rows == Integer.MAX_VALUE) {
            throw new IOException("more than " + rows + " changes follow the base");
        }
        heads.add().putLong(row.revision()).putLong(row.sub()).putLong(row.lease()).putInt(row.object()).putInt(row.kv().arrayOffset())
                .putInt(row.kv().remaining());
        sha256.update(salt);
        sha256.update(row.key().asReadOnlyByteBuffer());
        byte[] hash = sha256.digest();
        partitions.get(Byte.toUnsignedInt(hash[2 * Long.BYTES])).add().put(hash, 0, 2 * Long.BYTES).putInt(rows++).put(number(role));
    }

    private static byte number(Role role) {
        return switch (role) {
            case PUT -> 0;
            case DELETION -> 1;
            case CHOSEN_DELETION -> 2;
        };
    }

    /** Called once, after the last row. */
    void choose(Choice choice) throws IOException {
        for (ScratchFile.RecordList partition : partitions) {
            for (Versions key : read(partition)) {
                int row = choice == Choice.NEWEST ? key.newest : key.deleted;
                if (row != NONE) {
                    chosen.set(row);
                    deletedAgain.set(row, key.deletedAgain);
                }
            }
        }
        partitions.clear();
    }

    private static Collection<Versions> read(ScratchFile.RecordList partition) throws IOException {
        Map<KeyHash, Versions> keys = new HashMap<>();
        for (int number = 0; number < partition.chunks(); number++) {
            for (ByteBuffer chunk = partition.chunk(number); chunk.hasRemaining();) {
                KeyHash hash = new KeyHash(chunk.getLong(), chunk.getLong());
                Versions key = keys.computeIfAbsent(hash, _ -> new Versions());
                int row = chunk.getInt();
                byte role = chunk.get();
                if (role != number(Role.PUT)) {
                    key.deleted = role == number(Role.CHOSEN_DELETION) ? key.newest : key.deleted;
                    key.deletedAgain = role == number(Role.DELETION) && key.deleted != NONE;
                }
                key.newest = role == number(Role.PUT) ? row : NONE;
                if (key.newest == NONE && key.deleted == NONE) {
                    keys.remove(hash);
                }
            }
        }
        return keys.values();
    }

    long chosenCount() {
        return chosen.cardinality();
    }

    /** Reads the chosen rows in the order of their revisions. */
    final class Cursor {
        private ByteBuffer chunk = ByteBuffer.allocate(0);
        private int chunkNumber = NONE;
        private int row = NONE;

        /** Empty at the end. */
        Optional<Head> next() throws IOException {
            int found = chosen.nextSetBit(row + 1);
            if (found < 0) {
                return Optional.empty();
            }
            row = found;
            if (row / ScratchFile.RecordList.CHUNK_RECORDS != chunkNumber) {
                chunkNumber = row / ScratchFile.RecordList.CHUNK_RECORDS;
                chunk = heads.chunk(chunkNumber);
            }
            chunk.position(row % ScratchFile.RecordList.CHUNK_RECORDS * HEAD_BYTES);
            return Optional.of(new Head(chunk.getLong(), chunk.getLong(), chunk.getLong(), chunk.getInt(), chunk.getInt(), chunk.getInt(),
                    deletedAgain.get(row)));
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
