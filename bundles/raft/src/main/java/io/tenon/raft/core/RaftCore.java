package io.tenon.raft.core;

import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import java.util.List;
import java.util.Optional;

/** A Raft member as a pure state machine: {@link #step} inputs in, {@link #take} outboxes out. One owner, no threads. */
public final class RaftCore {
    /** How much of the log is loaded at once for the state machine after a restart. */
    public static final long LOAD_PAGE_BYTES = 1 << 20;
    /** The cache while no peer is known to need it. A new leader serves a peer from it that is a few appends behind. */
    static final long MAX_SPARE_CACHE_BYTES = 1 << 20;

    private final Member member;
    private final RaftLog log;
    private final CoreOptions options;
    private HardState toldHardState;
    private Outbox.SoftState toldSoftState;

    public RaftCore(CoreOptions options, InitialState start) {
        this.options = options;
        log = new RaftLog(start, options);
        member = new Member(options, start, log);
        toldHardState = member.hardState();
        toldSoftState = softState();
    }

    /** Takes one input. The work that follows from it is in the next outbox. */
    public StepResult step(Input input) {
        switch (input) {
            case Input.Receive received -> {
                return receive(received.message());
            }
            case Input.Propose proposed -> {
                return member.role().propose(proposed.payloads());
            }
            case Input.ProposeConfChange proposed -> {
                return member.role().proposeEntries(List.of(new Entry(0, 0, proposed.type(), proposed.data())));
            }
            case Input.ReadIndex read -> {
                return member.role().readIndex(read.context());
            }
            case Input.Durable durable -> durable(durable);
            case Input.Applied applied -> applied(applied.index());
            case Input.Tick tick -> member.role().tick();
            case Input.ApplyConfChange applied -> member.applyConfChange(applied.index(), applied.change());
            case Input.RulesChanged changed -> member.changeRules(changed.rules());
            case Input.Campaign campaign -> member.campaign();
            case Input.BeginLeaving _ -> member.beginLeaving();
            case Input.EndLeaving _ -> member.endLeaving();
            case Input.BeginStall _ -> member.beginStall();
            case Input.EndStall _ -> member.endStall();
            case Input.TransferLeader transfer -> member.role().transferLeader(transfer.target());
            case Input.ElectionTimeout timeout -> member.setElectionTimeout(timeout.ticks());
            case Input.SnapshotTaken taken -> member.snapshotTaken(taken.snapshot());
            case Input.Compacted compacted -> log.compactedTo(compacted.index());
            case Input.StepDown stepDown -> {
                if (member.role() instanceof Leader) {
                    member.becomeFollower(member.term(), 0);
                }
            }
            case Input.ForgetLeader forget -> {
                if (member.role() instanceof Follower follower) {
                    follower.forgetLeader();
                }
            }
            case Input.ReportUnreachable report -> {
                switch (member.role()) {
                    case Leader leader -> leader.unreachable(report.peer());
                    case Follower follower -> follower.unreachable(report.peer());
                    case Candidate _ -> { }
                }
            }
            case Input.ReportSnapshot report -> {
                if (member.role() instanceof Leader leader) {
                    leader.snapshotSent(report.peer(), report.outcome());
                }
            }
            case Input.Loaded loaded -> loaded(loaded);
        }
        return StepResult.TAKEN;
    }

    private StepResult receive(Message message) {
        if (isResponse(message.type()) && !member.configuration().isMember(message.from())) {
            return StepResult.UNKNOWN_PEER;
        }
        return member.receive(message);
    }

    private static boolean isResponse(MessageType type) {
        return switch (type) {
            case APPEND_RESPONSE, VOTE_RESPONSE, PRE_VOTE_RESPONSE, HEARTBEAT_RESPONSE, READ_INDEX_RESPONSE -> true;
            case PROPOSE, APPEND, VOTE, PRE_VOTE, SNAPSHOT, HEARTBEAT, TRANSFER_LEADER, TIMEOUT_NOW, READ_INDEX -> false;
        };
    }

    private void durable(Input.Durable durable) {
        if (durable.snapshotIndex() != 0) {
            log.restored(durable.snapshotIndex());
            if (durable.snapshotIndex() > log.applied()) {
                applied(durable.snapshotIndex());
            }
        }
        if (durable.term() == member.term() && durable.mark().index() != 0) {
            log.durable(durable.mark());
        }
        trim();
    }

    private void applied(long index) {
        long payloadBytes = log.appliedTo(index);
        if (member.role() instanceof Leader leader) {
            leader.applied(payloadBytes);
        }
        trim();
    }

    /** The whole cache is for peers that are known to lack entries. Otherwise it would only lengthen the pauses of the collector, which copies it. */
    private void trim() {
        log.trimBacklog(options.limits().cacheBytes());
        log.trim(Long.MAX_VALUE, cacheBytes());
        log.trim(progress().lowestMatch(), MAX_SPARE_CACHE_BYTES);
    }

    private long cacheBytes() {
        return member.configuration().isAlone(options.id()) ? options.limits().aloneCacheBytes() : options.limits().cacheBytes();
    }

    private void loaded(Input.Loaded loaded) {
        if (loaded.request().peer() == 0) {
            log.loaded(loaded.request(), loaded.entries());
        } else if (member.role() instanceof Leader leader) {
            leader.loaded(loaded.request(), loaded.entries());
        }
    }

    /** True when the next outbox is not empty. */
    public boolean hasOutput() {
        return !member.out().isEmpty() || log.hasUnstored() || log.hasCommitted() || log.needsLoad() || log.hasUnstoredSnapshot()
                || softStateChanged() || hardStateChanged();
    }

    /** Hands out everything there is to do; the next outbox begins empty. */
    public Outbox take() {
        Optional<Outbox.SoftState> soft = softStateChanged() ? Optional.of(softState()) : Optional.empty();
        Optional<HardState> hard = hardStateChanged() ? Optional.of(member.hardState()) : Optional.empty();
        List<Entry> committed = log.takeCommitted();
        Outbox.Builder out = member.out();
        log.takeLoad(LOAD_PAGE_BYTES).ifPresent(out::load);
        List<Entry> entries = log.takeUnstored();
        Optional<Snapshot> snapshot = log.takeSnapshot();
        boolean mustSync = !entries.isEmpty() || hard.map(state -> state.mustSyncAfter(toldHardState)).orElse(false);
        var outbox = new Outbox(soft, hard, out.readStates, entries, snapshot, committed, out.now, out.whenDurable, durable(log.restoring()), mustSync,
                out.loads, out.trace);
        out.clear();
        soft.ifPresent(state -> toldSoftState = state);
        hard.ifPresent(state -> toldHardState = state);
        return outbox;
    }

    /** Covers everything not yet known to be durable: a mark of an older term is ignored, and must not be the last one. */
    private Optional<Input.Durable> durable(Optional<Snapshot> restoring) {
        LogMark end = log.unstableEnd();
        if (end.index() == 0 && restoring.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Input.Durable(member.term(), end, restoring.map(Snapshot::index).orElse(0L)));
    }

    private boolean softStateChanged() {
        return toldSoftState.leader() != member.role().leader() || toldSoftState.role() != member.role().kind();
    }

    private boolean hardStateChanged() {
        return toldHardState.commit() != log.commit() || toldHardState.term() != member.term() || toldHardState.vote() != member.vote();
    }

    private Outbox.SoftState softState() {
        return new Outbox.SoftState(member.role().leader(), member.role().kind());
    }

    // --- State for callers; values of this moment.

    public ConsensusStatus status() {
        return new ConsensusStatus(options.id(), member.role().kind(), member.role().leader(), member.term(), log.commit(),
                log.lastIndex(), member.configuration().isLearner(options.id()), member.rules(), log.lastTerm());
    }

    public long id() {
        return options.id();
    }

    public Configuration configuration() {
        return member.configuration();
    }

    /**
     * The configuration of a state machine that has just applied this entry, which is the one to store with it: a snapshot may have
     * overtaken the state machine, and with it the configuration that the core uses.
     */
    public Configuration configurationAt(long appliedIndex) {
        return member.configurationAt(appliedIndex);
    }

    public HardState hardState() {
        return member.hardState();
    }

    /** Only then a leader's commit index is no lower than that of earlier leaders. */
    public boolean hasCommittedInItsTerm() {
        return log.term(log.commit()) == member.term();
    }

    /** True if this member leads, and would ignore a configuration change because it has not applied the entries of earlier leaders yet. */
    public boolean awaitsInheritedEntries() {
        return member.role() instanceof Leader leader && leader.awaitsInheritedEntries();
    }

    public long lastIndex() {
        return log.lastIndex();
    }

    public long applied() {
        return log.applied();
    }

    /** A leader's view of its members; empty on other members. */
    public ProgressMap progress() {
        return member.role() instanceof Leader leader ? leader.peers() : ProgressMap.empty();
    }
}
