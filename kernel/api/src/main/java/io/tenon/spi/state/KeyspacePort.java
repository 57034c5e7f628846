package io.tenon.spi.state;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/** The keyspace for other state machines. Called on the apply loop. */
public interface KeyspacePort {

    /** The newest revision, which readers may not see yet. This method may be called by any thread. */
    long revision();

    /** The revision of the last compaction that was applied; not positive before the first, and for a keyspace that does not tell. */
    default long compactRevision() {
        return 0;
    }

    /** Whether a compaction is applied whose rows are not all removed yet. */
    default boolean isCompacting() {
        return false;
    }

    /**
     * Deletes these keys, in this order, in one revision; absent keys are skipped. Returns the revision after it.
     *
     * @param keys never changed afterwards: other threads read the list until the deletions are saved
     */
    long delete(ApplyContext context, List<ByteString> keys);

    /** Begins to compare rows with the keyspace as it is now; empty for a keyspace that cannot. Called on the apply loop. */
    default Optional<RowComparison> comparison() {
        return Optional.empty();
    }
}
