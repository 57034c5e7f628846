package io.tenon.api.consensus;

import com.google.protobuf.ByteString;

/**
 * The state machine's state at an index, as Raft sees it.
 *
 * @param data etcd's membership JSON; the keyspace travels beside it, not in it
 */
public record Snapshot(long index, long term, ConfState confState, ByteString data) {
    public static final Snapshot EMPTY = new Snapshot(0, 0, ConfState.EMPTY, ByteString.EMPTY);

    public boolean isEmpty() {
        return index == 0;
    }

    /** For a holder that needs only the place in the log and the members. The data may have the whole tree of the v2 API. */
    public Snapshot withoutData() {
        return new Snapshot(index, term, confState, ByteString.EMPTY);
    }
}
