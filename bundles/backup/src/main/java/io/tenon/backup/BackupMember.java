package io.tenon.backup;

import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.KeyRows;
import io.tenon.backup.archive.StateHash;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * What the backup reads of its member. Thread-safe; methods block unless they say otherwise, and may fail with a {@link io.tenon.api.RefusedException} or a
 * {@link io.tenon.api.NodeTimeoutException}.
 */
public interface BackupMember {

    /** Does not block. */
    ChangeFeed feed();

    /** Returns when this member has applied all that was committed before the call. */
    void catchUp() throws InterruptedException;

    /** Runs an action at that time, perhaps on the apply loop, or never if no leader answers. Does not block. */
    void whenCurrent(Runnable action);

    /** The caller closes it. */
    StoreView view() throws InterruptedException;

    /** @param seenIndex as for {@link #stateOf} */
    Hashed hash(long seenIndex, BooleanSupplier isCancelled) throws InterruptedException, IOException;

    /** The free space on the disk of the data directory. */
    long usableBytes() throws IOException;

    /** A state of the member, and its hash. */
    record Hashed(BackupFile.State state, StateHash hash) {
    }

    /**
     * The state of a view.
     *
     * @param seenIndex was applied before the view was opened. If it is later than the last change, the state is the same there
     */
    static BackupFile.State stateOf(StoreView view, long seenIndex) {
        Position last = view.position();
        return new BackupFile.State(new Position(Math.max(last.index(), seenIndex), last.term(), last.revision(), KeyRows.anchor(view.rows(), last.revision())),
                view.epochMillis());
    }
}
