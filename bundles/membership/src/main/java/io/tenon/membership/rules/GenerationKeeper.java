package io.tenon.membership.rules;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConsensusStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** Counts the {@link Generations} of this disk, and remembers those of the peers. Owned by the thread of the rules, except where a method says otherwise. */
final class GenerationKeeper {
    /** The shortest time between two writes of a running member. A rollback by less than this and a round may go unnoticed. */
    static final Duration MIN_STORE_PAUSE = Duration.ofSeconds(10);

    private final DiskRecords disk;
    private final Surroundings.Scheduler thread;
    /** The stored record was damaged, so a higher generation in a peer's memory proves nothing. */
    private final boolean unknown;
    /** Its own generation is durable; those of the peers may be newer than the disk's. */
    private volatile Generations told;
    private Generations written;
    private long writtenNanos;
    /** The end of the log when the own generation last grew; empty until the first time in this process. */
    private Optional<PeerState.LogEnd> counted = Optional.empty();

    GenerationKeeper(DiskRecords disk, Surroundings.Scheduler thread) {
        this.disk = disk;
        this.thread = thread;
        Optional<Generations> stored = disk.generations();
        unknown = stored.isEmpty();
        told = stored.orElse(Generations.NONE);
        written = told;
    }

    /** The part of an answer to this member. Thread-safe. */
    PeerState.Generation answerFor(long asker) {
        Generations now = told;
        return new PeerState.Generation(now.own(), now.of(asker));
    }

    /** True if the peer has heard a later generation of this member than its disk has. */
    boolean isOutdatedBy(PeerState.Running peer) {
        return !unknown && peer.generation().ofAsker() > written.own();
    }

    /** True if the peer's disk is older than it has been. The generation 0 stands for none. */
    boolean isRolledBack(PeerState.Running peer) {
        return peer.generation().own() != 0 && peer.generation().own() < told.of(peer.peer().id());
    }

    /** Remembers the generations of these peers, and forgets the members that were removed. */
    void hear(List<PeerState.Running> peers, List<ClusterMember> members, LongPredicate isRemoved) {
        SortedMap<Long, Long> heard = new TreeMap<>(told.heard());
        peers.stream().filter(peer -> peer.generation().own() > 0 && members.stream().anyMatch(member -> member.id() == peer.peer().id()))
                .forEach(peer -> heard.merge(peer.peer().id(), peer.generation().own(), Math::max));
        heard.keySet().removeIf(isRemoved::test);
        told = new Generations(told.own(), heard);
    }

    /** Stores the next generation if it is due. It is never below one that a peer has heard, so that an accepted disk is not refused at its next start. */
    void advance(ConsensusStatus status, List<PeerState.Running> peers) {
        Optional<PeerState.LogEnd> end = Optional.of(new PeerState.LogEnd(status.lastTerm(), status.lastIndex()));
        long highest = peers.stream().mapToLong(peer -> peer.generation().ofAsker()).reduce(written.own(), Math::max);
        Generations next = new Generations(end.equals(counted) || highest == Long.MAX_VALUE ? highest : highest + 1, told.heard());
        boolean urgent = counted.isEmpty() || highest > written.own();
        boolean changed = !next.equals(written) || told.own() != written.own();
        if (urgent || changed && thread.nowNanos() - writtenNanos >= MIN_STORE_PAUSE.toNanos()) {
            counted = end;
            written = next;
            writtenNanos = thread.nowNanos();
            disk.storeGenerations(next, () -> thread.execute(() -> told = new Generations(next.own(), told.heard())));
        }
    }
}
