package io.tenon.simulator.member;

import java.util.List;

/** Bundles whose providers come and go while a process runs. */
public enum ReplaceableBundle {
    ENGINE, LOG, CONSENSUS, TRANSPORT, CLUSTER, V2STORE, LEASE, AUTH, MVCC, WATCH;

    public static final List<ReplaceableBundle> OF_CONSENSUS = List.of(LOG, CONSENSUS, TRANSPORT);
    public static final List<ReplaceableBundle> OF_STATE = List.of(CLUSTER, V2STORE, LEASE, AUTH, MVCC, WATCH);

    /** True if stopping it ends the consensus: messages are refused, and its state starts anew. */
    boolean endsConsensus() {
        return this == LOG || this == CONSENSUS;
    }
}
