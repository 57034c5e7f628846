package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Tells which undos may lack a purged value. The name of a purged key may be the secret, so each purge leaves only the revisions in which its keys existed, and
 * a Bloom filter of their folders. That has eight bits of each folder's hash, too few to recover a name. The recorder's thread writes; any thread reads.
 */
final class PastPurges {
    /** When there are more, the oldest two are joined. */
    private static final int MAX_PURGES = 1_000;
    private static final int FILTER_BITS = 256;

    private final Path path;
    private final Keyring keyring;
    private volatile List<Removed> purges;
    /** The {@link RecycleBin#purgedRevision} that {@link #purges} describe. */
    private long savedRevision;

    /** The values that one purge removes. Not changed after {@link PastPurges#add}. */
    static final class Removed {
        private long firstRevision = Long.MAX_VALUE;
        private long lastRevision;
        private final BitSet folders = new BitSet();

        /** @param endRevision has deleted or replaced this version */
        void add(KeyValue version, long endRevision) {
            add(version.getCreateRevision(), endRevision, folderBits(version.getKey()));
        }

        private Removed add(long first, long last, BitSet bits) {
            firstRevision = Math.min(firstRevision, first);
            lastRevision = Math.max(lastRevision, last);
            folders.or(bits);
            return this;
        }

        private Removed add(Removed other) {
            return add(other.firstRevision, other.lastRevision, other.folders);
        }

        private byte[] record() {
            return ByteBuffer.allocate(2 * Long.BYTES + FILTER_BITS / Byte.SIZE).putLong(firstRevision).putLong(lastRevision)
                    .put(folders.toByteArray()).array();
        }
    }

    /** @param purgedRevision that of the bin. If the file ends earlier, it is damaged or an earlier release has purged, so any value may be gone */
    PastPurges(Path path, long purgedRevision, Keyring keyring) throws IOException {
        this.path = path;
        this.keyring = keyring;
        List<Removed> found = new ArrayList<>();
        long describedRevision = 0;
        if (Files.exists(path)) {
            try (RecordFile.Reader reader = new RecordFile.Reader(path, keyring)) {
                for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
                    ByteBuffer fields = ByteBuffer.wrap(record.get());
                    if (fields.remaining() == Long.BYTES) {
                        describedRevision = fields.getLong();
                    } else {
                        found.add(new Removed().add(fields.getLong(), fields.getLong(), BitSet.valueOf(fields)));
                    }
                }
            }
        }
        if (describedRevision < purgedRevision) {
            BitSet all = new BitSet();
            all.set(0, FILTER_BITS);
            found.add(new Removed().add(0, purgedRevision, all));
        }
        purges = List.copyOf(found);
        savedRevision = Math.max(describedRevision, purgedRevision);
    }

    /** The bit of each folder that a key or a prefix is in. */
    private static BitSet folderBits(ByteString key) {
        BitSet bits = new BitSet();
        CRC32C hash = new CRC32C();
        for (byte one : key) {
            hash.update(one);
            if (one == '/') {
                bits.set((int) (hash.getValue() % FILTER_BITS));
            }
        }
        return bits;
    }

    /**
     * Records a purge before it removes values. The record is durable on return.
     *
     * @param revision becomes the {@link RecycleBin#purgedRevision}
     */
    void add(Removed removed, long revision) throws IOException {
        List<Removed> all = new ArrayList<>(purges);
        if (removed.lastRevision > 0) {
            all.add(removed);
        }
        while (all.size() > MAX_PURGES) {
            all.addFirst(new Removed().add(all.removeFirst()).add(all.removeFirst()));
        }
        write(all, revision);
    }

    /** Writes the file anew, with the current key. Durable when the caller has synced the folder. */
    void rewrite() throws IOException {
        Files.deleteIfExists(path.resolveSibling(path.getFileName() + ".tmp"));
        if (Files.exists(path)) {
            write(purges, savedRevision);
        }
    }

    private void write(List<Removed> all, long revision) throws IOException {
        RecordFile.replace(path, Stream.concat(all.stream().map(Removed::record), Stream.of(ByteBuffer.allocate(Long.BYTES).putLong(revision).array()))
                .toList(), keyring.current());
        purges = List.copyOf(all);
        savedRevision = revision;
    }

    /** Empty if no purged key with one of these prefixes existed in the span. Otherwise the last revision of such values. */
    OptionalLong lastRevisionOfValues(Revisions span, List<ByteString> prefixes) {
        return purges.stream().filter(purge -> purge.firstRevision <= span.last() && purge.lastRevision >= span.first())
                .filter(purge -> prefixes.stream().anyMatch(prefix -> folderBits(prefix).stream().allMatch(purge.folders::get)))
                .mapToLong(purge -> purge.lastRevision).max();
    }
}
