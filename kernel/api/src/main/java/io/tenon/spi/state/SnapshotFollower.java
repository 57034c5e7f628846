package io.tenon.spi.state;

import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Snapshot;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;

/**
 * A state machine that may have to restore from a snapshot's message that is older than the state of all others: etcd keeps the tree of the
 * v2 API nowhere else, and its database is ahead of its snapshots. The entries between are replayed to this machine alone. Called on the
 * apply loop.
 */
public interface SnapshotFollower {

    /**
     * etcd has applied entries to the store, and left this machine's rows as they were: the machine deletes them, unless the log's newest snapshot
     * lacks their data. Called after the restore and before {@link StateMachine#restoreFromSnapshot}.
     */
    void forgetRows(ApplyContext context, Snapshot snapshot);

    /** Whether the state is that of the last message, so that later entries are missing. */
    boolean isBehind();

    /** The next call of {@code missed} is for the entry with this index. */
    void onReplay(long entryIndex);

    /** A missed request; all other machines have applied it. */
    void missed(ApplyContext context, RequestKind kind, InternalRaftRequest request);

    /** A missed change of the members; all other machines have applied it. */
    void missed(ApplyContext context, ConfChange change);

    /** The last missed entry was replayed. */
    void caughtUp();
}
