package io.tenon.runtime.member.leader;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.consensus.ReadIndexReply;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.loop.WaitStrategy;
import io.tenon.spi.transport.PeerLinks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps leadership away from a member that is about to stop, or to replace a part that a leader needs. While the member is <em>leaving</em>, for any
 * {@link Reason}, it does not campaign, ask for leadership or accept it. Every wait is for a condition; the timeouts only bound it. See ADR 46. Used by the
 * lifecycle thread, except for the methods that run at ticks.
 */
public final class LeadershipHandover {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandover.class);
    /** Writes wait during a transfer, and an attempt may take an election timeout: all attempts have to end well before the request timeout. */
    private static final int MAX_ATTEMPTS = 2;
    /**
     * The wait for the next leader, in election timeouts. If the successor crashes, this member may have the only log that can win, and it campaigns only
     * after its update: that has to be well before the request timeout.
     */
    private static final int MAX_SUCCESSOR_ELECTIONS = 2;
    /** A process has compiled its code and filled its caches after about this time. */
    private static final long WARM_NANOS = Duration.ofMinutes(1).toNanos();
    /** A voter that lacks no more entries than this catches up within a round trip or two. */
    private static final long MAX_LAG_ENTRIES = 1_000;

    /** Why a member is leaving. */
    public enum Reason {
        /** An update is about to stop a bundle that a leader needs. */
        UPDATE,
        /** Consensus or the log is away. */
        CONSENSUS,
        /** The last transport is away. */
        TRANSPORT,
        /** The process stops. */
        STOP
    }

    private final NodeParts parts;
    private final PeerLinks links;
    private final Timing timing;
    private final WaitStrategy waits;
    private final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    /** Until then a restarted member does not ask for leadership. */
    private final long warmAtNanos;
    /** The member led when it began to leave, or was about to ask for leadership. */
    private boolean led;
    private boolean asksAfterwards;
    /** Set by the lifecycle thread, and removed by either. */
    private final AtomicReference<Optional<Deputy>> deputy = new AtomicReference<>(Optional.empty());
    private long successor;
    /** True from the beginning of a stop until the member may campaign again. Set by the lifecycle thread, and cleared by the apply loop. */
    private volatile boolean stopsWithoutCampaign;
    /** Since when a stopping member knows no leader. Owned by the apply loop. */
    private OptionalLong leaderlessSinceNanos = OptionalLong.empty();

    /** The member that leads in the place of this one, and when this one asks for leadership. */
    private record Deputy(long id, long untilNanos) {
    }

    public LeadershipHandover(NodeParts parts, PeerLinks links, Timing timing, WaitStrategy waits) {
        this.parts = parts;
        this.links = links;
        this.timing = timing;
        this.waits = waits;
        // The members of a new cluster are all equally cold.
        warmAtNanos = parts.host().nowNanos() + (parts.log().recovery().hardState().term() > 1 ? WARM_NANOS : 0);
        parts.applyLoop().onTick(this::askForLeadership);
        parts.applyLoop().onTick(this::campaignIfNoOtherWins);
    }

    /**
     * Begins to leave, and returns when another member leads and has the proposals that others sent here. The member is leaving until {@link #stay}, whatever
     * the result.
     *
     * @return false if this member still leads, although a quorum is connected
     */
    public boolean leave(Reason reason) {
        if (reasons.isEmpty()) {
            led = deputy.getAndSet(Optional.empty()).isPresent();
            asksAfterwards = led;
        }
        reasons.add(reason);
        if (reason == Reason.STOP) {
            stopsWithoutCampaign = true;
        }
        asksAfterwards |= reason == Reason.CONSENSUS;
        Optional<Consensus> consensus = parts.consensus().get();
        if (consensus.isEmpty()) {
            return true;
        }
        // A candidate may be the successor of a leader that is leaving, too. If it gave up, the cluster would wait for an election timeout.
        waits.until(() -> consensus.get().status().role() != ConsensusStatus.Role.CANDIDATE || !hasConnectedQuorum(), timing.election());
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        consensus.get().beginLeaving(() -> confirmed.complete(null));
        waits.until(confirmed::isDone, timing.requestTimeout());
        boolean leads = consensus.get().status().isLeader();
        led |= leads;
        if (leads && !(reason == Reason.UPDATE ? transferForUpdate(consensus.get()) : transfer(consensus.get()))) {
            return false;
        }
        if (leads || consensus.get().holdsForwardedProposals()) {
            awaitSuccessor(consensus.get());
        }
        successor = consensus.get().status().leader();
        return true;
    }

    /** Ends leaving for this reason. After an update of consensus, a member that led takes leadership back. */
    public void stay(Reason reason) {
        if (!reasons.remove(reason)) {
            return;
        }
        Optional<Consensus> consensus = parts.consensus().get();
        if (!reasons.isEmpty()) {
            // A new consensus does not know of the other reasons yet.
            consensus.ifPresent(now -> now.beginLeaving(() -> { }));
            return;
        }
        consensus.ifPresent(Consensus::endLeaving);
        long nowNanos = parts.host().nowNanos();
        if (led && asksAfterwards && successor != parts.identity().memberId() && nowNanos - warmAtNanos >= 0) {
            deputy.set(Optional.of(new Deputy(successor, nowNanos + timing.election().toNanos())));
        }
    }

    /** Hands leadership over because this member is about to be busy; it may lead again at any time. */
    public void handOver() {
        parts.consensus().get().filter(consensus -> consensus.status().isLeader()).ifPresent(this::transfer);
    }

    /**
     * The followers may be replacing their transports, because the same jar was deployed to all members at once. They would come back and forward proposals
     * to a leader that is away, so a leader that has lost its quorum waits for it once.
     */
    private boolean transferForUpdate(Consensus consensus) {
        if (!transfer(consensus)) {
            return false;
        }
        waits.until(() -> !consensus.status().isLeader() || canCommit(), timing.election());
        return !consensus.status().isLeader() || !hasConnectedQuorum() || transfer(consensus);
    }

    /** Tries the best successor, and then the next. False if this member still leads, although a quorum is connected. */
    private boolean transfer(Consensus consensus) {
        List<Long> tried = new ArrayList<>();
        while (consensus.status().isLeader() && tried.size() < MAX_ATTEMPTS && hasConnectedQuorum()) {
            CompletableFuture<SortedMap<Long, PeerProgress>> progress = new CompletableFuture<>();
            consensus.progress(progress::complete);
            waits.until(progress::isDone, timing.election());
            Optional<Long> target = bestSuccessor(progress.getNow(Collections.emptySortedMap()), consensus.status().commit(), tried);
            tried.add(target.orElse(0L));
            if (target.isPresent()) {
                LOG.info("leadership transfer starting to={}", Long.toHexString(target.get()));
                consensus.transferLeadership(target.get());
                waits.until(() -> !consensus.status().isLeader() || links.connectedForNanos(target.get()).isEmpty(), timing.election());
            }
        }
        ConsensusStatus now = consensus.status();
        if (now.isLeader() && !tried.isEmpty()) {
            // Gives the transfer up, so that proposals are taken again.
            consensus.transferLeadership(now.id());
        }
        LOG.info("leadership before the stop leads={} leader={}", now.isLeader(), Long.toHexString(now.leader()));
        return !now.isLeader() || !hasConnectedQuorum();
    }

    /** Of the connected voters, one that was not tried, has caught up, and has been connected longest: a member that has just started is slow. */
    private Optional<Long> bestSuccessor(SortedMap<Long, PeerProgress> progress, long commit, List<Long> tried) {
        return otherVoters().stream().filter(id -> progress.containsKey(id) && links.connectedForNanos(id).isPresent())
                .max(Comparator.comparing((Long id) -> !tried.contains(id))
                        .thenComparing(id -> progress.get(id).state() == PeerProgress.State.REPLICATING && progress.get(id).match() >= commit - MAX_LAG_ENTRIES)
                        .thenComparingLong(id -> TimeUnit.NANOSECONDS.toSeconds(Math.min(links.connectedForNanos(id).orElse(0), WARM_NANOS)))
                        .thenComparingLong(id -> progress.get(id).match()));
    }

    private List<Long> otherVoters() {
        return parts.machines().membershipInPlace().stream().flatMap(membership -> membership.members().stream()).filter(member -> !member.learner())
                .map(ClusterMember::id).filter(id -> id != parts.identity().memberId()).toList();
    }

    /** True if another member could be elected: there is another voter, and the connected ones are a majority together with this one. */
    public boolean hasConnectedQuorum() {
        List<Long> others = otherVoters();
        long connected = others.stream().filter(id -> links.connectedForNanos(id).isPresent()).count();
        return connected > 0 && 2 * (connected + 1) > others.size() + 1;
    }

    /** True if proposals can be committed: this member is connected to its leader, or leads a connected quorum. */
    public boolean hasConnectedLeader() {
        return isConnectedToLeader() || hasConnectedQuorum() && parts.consensus().get().filter(consensus -> consensus.status().isLeader()).isPresent();
    }

    /** True if requests of this member can still be committed: it is the only voter, or it is connected to a quorum or to its leader. */
    public boolean canCommit() {
        return otherVoters().isEmpty() || hasConnectedQuorum() || isConnectedToLeader();
    }

    /** True if another member leads and is connected. */
    public boolean isConnectedToLeader() {
        return parts.consensus().get().map(Consensus::status)
                .filter(now -> now.leader() != 0 && !now.isLeader() && links.connectedForNanos(now.leader()).isPresent()).isPresent();
    }

    /** Members of Go etcd cannot propose again, so their proposals are passed on from here. */
    private void awaitSuccessor(Consensus consensus) {
        BooleanSupplier passedOn = () -> consensus.status().leader() != 0 && !consensus.holdsForwardedProposals();
        waits.until(() -> passedOn.getAsBoolean() || !hasConnectedQuorum(), timing.election().multipliedBy(MAX_SUCCESSOR_ELECTIONS));
        if (passedOn.getAsBoolean() && !consensus.status().isLeader()) {
            awaitArrival(consensus);
        }
    }

    /** Waits until the leader has the proposals that were sent to it: it answers a read request that follows them on the same connection. */
    public void awaitArrival(Consensus consensus) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        consensus.readIndex(new ReadIndexReply() {
            @Override
            public void confirmed(long index) {
                answered.complete(null);
            }

            @Override
            public void failed() {
                answered.complete(null);
            }
        });
        waits.until(() -> answered.isDone() || !hasConnectedLeader(), timing.requestTimeout());
    }

    /**
     * A stopping member may have the only log that can win an election, while it waits for the answers to its clients. After an update it would campaign
     * again; in a stop it does so when no other member was elected in time. Called on the apply loop, at ticks.
     */
    private void campaignIfNoOtherWins(long nowNanos) {
        Optional<Consensus> consensus = parts.consensus().get();
        if (!stopsWithoutCampaign || consensus.isEmpty() || consensus.get().status().leader() != 0) {
            leaderlessSinceNanos = OptionalLong.empty();
        } else if (leaderlessSinceNanos.isEmpty()) {
            leaderlessSinceNanos = OptionalLong.of(nowNanos);
        } else if (nowNanos - leaderlessSinceNanos.getAsLong() >= timing.election().multipliedBy(MAX_SUCCESSOR_ELECTIONS).toNanos()) {
            LOG.info("no other member was elected; this member may campaign although it stops");
            stopsWithoutCampaign = false;
            consensus.get().endLeaving();
        }
    }

    /**
     * Asks the deputy for leadership an election timeout after the update: by then this member has the entries that it missed, and its new version has passed
     * its check. If the member leaves again before the answer, it ignores that. Called on the apply loop, at ticks.
     */
    private void askForLeadership(long nowNanos) {
        Optional<Deputy> due = deputy.get();
        Optional<Consensus> consensus = parts.consensus().get();
        if (due.isEmpty() || nowNanos - due.get().untilNanos < 0 || consensus.isEmpty() || !deputy.compareAndSet(due, Optional.empty())) {
            return;
        }
        ConsensusStatus now = consensus.get().status();
        if (now.leader() != 0 && now.leader() == due.get().id) {
            LOG.info("takes leadership back from={}", Long.toHexString(now.leader()));
            consensus.get().transferLeadership(now.id());
        }
    }
}
