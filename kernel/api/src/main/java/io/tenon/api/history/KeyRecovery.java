package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What was deleted on this member, and its way back. Provided by the bundle {@code history}, which a node may lack: then every method but {@link #bin} refuses
 * and says how to deploy it. Callers have the rights of the node's owner. Thread-safe; methods may block on the disk, so no loop calls them.
 */
@ProviderType
public interface KeyRecovery {

    /** Recorded deletions, newest first. Deletions of single keys of one minute that belong together are one. */
    List<DeletedGroup> deleted();

    /** The values that were saved before a compaction; empty without the bundle. */
    Optional<BinSize> bin();

    /**
     * Versions of a key that are still there, newest first.
     *
     * @param most at most this many
     */
    List<KeyVersion> versions(ByteString key, int most);

    /**
     * Restores keys, or only finds out what that would do. Keys are written by transactions that change nothing if the key was changed meanwhile. If this ends
     * early, the same call continues where it ended. Blocks until the last key is written.
     *
     * @param progress gets the state about twice a second, on the calling thread
     * @throws io.tenon.api.RefusedException it cannot begin or continue; the message says what to do
     * @throws InterruptedException          the calling thread was interrupted; keys that were written stay
     */
    RestoreResult restore(RestoreRequest request, Consumer<RestoreResult> progress) throws InterruptedException;

    /**
     * The recycle bin: values that were saved before a compaction removed them.
     *
     * @param sizeBytes  of all files
     * @param limitBytes the oldest values make room when this is reached; 0 when the bin is off
     * @param keys       saved values
     */
    record BinSize(long sizeBytes, long limitBytes, long keys) {
    }
}
