package io.tenon.spi.history;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.history.KeyVersion;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Past states of the keyspace that the member no longer has. A service of the bundle {@code backup}, which {@code history} collects. Thread-safe. Methods read
 * the backup and may block for minutes; an interrupt ends them with an {@link java.io.InterruptedIOException}. The message of any other {@link IOException} is
 * for the operator, and names the gap or the object. Each {@code progress} gets a line about twice a second, on the calling thread.
 */
@ProviderType
public interface HistoryArchive {

    /** False if this member has no continuous backup. Does not block. */
    boolean isConfigured();

    /** Whether the backup is known to have every revision from the first to the last of these. Does not block. */
    boolean covers(long firstRevision, long lastRevision);

    /** The keys with a prefix at a revision. */
    Keys keysAt(long revision, ByteString prefix, Consumer<String> progress) throws IOException;

    /** The keys with a prefix at a time. */
    Keys keysAt(Instant time, ByteString prefix, Consumer<String> progress) throws IOException;

    /** The keys of a deletion, each with the value that it had before the deletion removed it for the last time. */
    Keys deleted(Deletion deletion, Consumer<String> progress) throws IOException;

    /** The newest versions of a key, newest first and without their changes. The list ends when its values add up to 16 MiB. */
    List<KeyVersion> versions(ByteString key, int maxVersions, Consumer<String> progress) throws IOException;

    /**
     * Visits the state before a span of revisions, and then every write up to its last one. Rows of one key come by revision; older ones may come too. After a
     * damaged file the rows come again from other files.
     */
    void replay(long firstRevision, long lastRevision, Rows rows, Consumer<String> progress) throws IOException;

    /**
     * Searches all versions that the other methods can return, from the newest ones back, until it has found one.
     *
     * @param keys     is asked first, so that only some versions are decoded
     * @param versions true for a version that is searched for
     */
    Search search(Predicate<ByteString> keys, Predicate<KeyValue> versions, Consumer<String> progress) throws IOException;

    /** @param lastRevision the newest that the backup had; 0 before its first base */
    record Search(boolean isFound, long lastRevision) {
    }

    /** Gets rows of the keyspace, on the calling thread. A key may be a view of a large buffer. */
    interface Rows {

        /** The key has got a value. The supplier works during this call. */
        void onPut(long revision, ByteString key, Supplier<KeyValue> version);

        /** The key was deleted. */
        void onDeletion(long revision, ByteString key);
    }

    /** The member's scheduled snapshots, newest first, whether or not it has a continuous backup. Fails if their folder cannot be read. */
    List<BackupStatus.Snapshot> listSnapshots() throws IOException;

    /** Any snapshot, with the backup's key if it is encrypted. Another key gives a {@link io.tenon.api.encryption.MissingKeyException}. */
    EncryptableFile snapshotAt(Path file) throws IOException;

    /**
     * Deletions of keys that belong together, from the first to the last revision.
     *
     * @param endRevision later deletions of these keys are searched up to it, as far as the backup reaches; see {@link Keys#revision}
     */
    record Deletion(long firstRevision, long lastRevision, long endRevision, Members members) {
    }

    /** Tells the keys of a deletion from others that were deleted in the same revisions. */
    @FunctionalInterface
    interface Members {
        boolean contains(long revision, ByteString key);
    }

    /** Keys in no defined order. Used by one thread. */
    interface Keys extends Closeable {

        /** Empty at the end. */
        Optional<Key> next() throws IOException;

        /** The last revision that was read. */
        long revision();

        /** Sentences on what is not exact. */
        List<String> warnings();
    }

    /** @param deletedAgain a later deletion has removed the key again; false for the keys of a past state */
    record Key(KeyValue kv, boolean deletedAgain) {
    }
}
