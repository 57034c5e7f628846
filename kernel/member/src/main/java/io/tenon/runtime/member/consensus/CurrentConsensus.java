package io.tenon.runtime.member.consensus;

import io.tenon.api.consensus.Consensus;
import java.util.Optional;

/**
 * The consensus of a running member, which may be replaced while the member serves. Its users lose it at different times: proposals first,
 * and last the committed entries, because a change of the configuration needs its answer. Changed by the lifecycle thread, and by the apply
 * loop when the last entry is done. Read by any thread.
 */
public final class CurrentConsensus {
    private static final Uses NONE = new Uses(Optional.empty(), Optional.empty(), Optional.empty());

    private volatile Uses uses = NONE;
    /** Also applies to a consensus that starts meanwhile. */
    private boolean proposalsHeld;

    private record Uses(Optional<Consensus> inPlace, Optional<Consensus> forProposals, Optional<Consensus> forEntries) {
    }

    /** The consensus that runs; empty while it is replaced. */
    public Optional<Consensus> get() {
        return uses.inPlace;
    }

    /** The consensus that takes proposals; also empty while no transport could carry them to a leader. */
    public Optional<Consensus> forProposals() {
        return uses.forProposals;
    }

    /** The consensus that committed the entries which are being applied. */
    public Optional<Consensus> forEntries() {
        return uses.forEntries;
    }

    public synchronized void started(Consensus consensus) {
        Optional<Consensus> now = Optional.of(consensus);
        uses = new Uses(now, proposalsHeld ? Optional.empty() : now, now);
    }

    /** Removes the consensus, to be closed by the caller. Only entries that it committed can still use it. */
    public synchronized Optional<Consensus> take() {
        Optional<Consensus> taken = uses.inPlace;
        uses = new Uses(Optional.empty(), Optional.empty(), uses.forEntries);
        return taken;
    }

    /** No entry needs the removed consensus any more. */
    public synchronized void forget() {
        uses = new Uses(uses.inPlace, uses.forProposals, uses.inPlace);
    }

    /** Proposals wait in the member from now on. */
    public synchronized void holdProposals() {
        proposalsHeld = true;
        uses = new Uses(uses.inPlace, Optional.empty(), uses.forEntries);
    }

    public synchronized void releaseProposals() {
        proposalsHeld = false;
        uses = new Uses(uses.inPlace, uses.inPlace, uses.forEntries);
    }
}
