package io.tenon.runtime.member.leader;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.loop.WaitStrategy;
import io.tenon.spi.transport.PeerLinks;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands leadership to another member before this one stops or is busy, so that the others need not wait for an election timeout. Used by the
 * lifecycle thread.
 */
public final class LeadershipHandover {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandover.class);
    /** After a signal the process has less than two seconds in all. */
    private static final Duration LONGEST_HAND_OVER = Duration.ofSeconds(1);

    private final NodeParts parts;
    private final PeerLinks links;
    private final Timing timing;
    private final WaitStrategy waits;

    public LeadershipHandover(NodeParts parts, PeerLinks links, Timing timing, WaitStrategy waits) {
        this.parts = parts;
        this.links = links;
        this.timing = timing;
        this.waits = waits;
    }

    /** For a member that keeps running: it forwards the proposals that others send here until they know the new leader. */
    public void leave() {
        boolean led = led().isPresent();
        handOver();
        if (led && led().isEmpty()) {
            waits.pause(timing.heartbeat().multipliedBy(2));
        }
    }

    /** Called before the member stops. Returns when another member leads, or waiting for that is useless. */
    public void handOver() {
        led().ifPresent(this::handOver);
    }

    /** The consensus if this member leads; otherwise empty. */
    private Optional<Consensus> led() {
        return parts.consensus().get().filter(consensus -> consensus.status().isLeader());
    }

    private void handOver(Consensus consensus) {
        CompletableFuture<Void> noSuccessor = new CompletableFuture<>();
        boolean begun = parts.applyLoop().run(() -> {
            Set<Long> voters = otherVoters();
            consensus.progress(progress -> successor(voters, progress).ifPresentOrElse(id -> {
                LOG.info("leadership transfer starting to={}", Long.toHexString(id));
                consensus.transferLeadership(id);
            }, () -> noSuccessor.complete(null)));
        });
        if (begun) {
            waits.until(() -> noSuccessor.isDone() || !consensus.status().isLeader(), longestHandOver());
        }
        LOG.info("leadership before the stop leads={} leader={}", consensus.status().isLeader(), Long.toHexString(consensus.status().leader()));
    }

    /** Called on the apply loop. */
    private Set<Long> otherVoters() {
        if (!parts.machines().complete()) {
            return Set.of();
        }
        return parts.machines().membership().members().stream().filter(member -> !member.learner()).map(ClusterMember::id)
                .filter(id -> id != parts.identity().memberId()).collect(Collectors.toSet());
    }

    /** The connected voter that has most of the log. Called on the raft loop. */
    private Optional<Long> successor(Set<Long> voters, SortedMap<Long, PeerProgress> progress) {
        return progress.entrySet().stream().filter(peer -> voters.contains(peer.getKey()))
                .filter(peer -> links.connectedForNanos(peer.getKey()).isPresent())
                .max(Comparator.comparingLong(peer -> peer.getValue().match())).map(Map.Entry::getKey);
    }

    public Duration longestHandOver() {
        Duration election = timing.election();
        return election.compareTo(LONGEST_HAND_OVER) < 0 ? election : LONGEST_HAND_OVER;
    }
}
