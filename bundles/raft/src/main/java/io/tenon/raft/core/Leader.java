package io.tenon.raft.core;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.raft.core.Progress.Probing;
import io.tenon.raft.core.Progress.Replicating;
import io.tenon.raft.core.Progress.SendingSnapshot;
import io.tenon.spi.election.ElectionRule;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides the order of entries, sends them to each member as its progress allows, and counts their durable copies. */
final class Leader implements Role {
    private final Member member;
    private final RaftLog log;
    private final PendingReads reads = new PendingReads();
    private ProgressMap peers = ProgressMap.empty();
    /** Peers whose next entries are being loaded. */
    private final Set<Long> loading = new HashSet<>();
    private int heartbeatElapsedTicks;
    /** Payload bytes that were taken and are not yet applied here. */
    private long uncommittedBytes;
    private final ConfChangeGate gate;
    /** The target of a leadership transfer, 0 for none: proposals are refused meanwhile, or the target would never catch up. */
    private long transferee;
    /** True while the voters cannot have elected another leader, if they all follow the rules and their clocks run at the same speed. */
    private boolean holdsLease;
    /** After TimeoutNow the target may campaign at any time in this term, and voters do not protect this leader from it. */
    private boolean timeoutNowSent;
    /** True if members were only assumed to be active in this span. */
    private boolean assumedActive;

    /** When an append without entries is worth sending. */
    private enum Empty { SEND, SKIP }

    Leader(Member member) {
        this.member = member;
        log = member.log();
        gate = new ConfChangeGate(member);
        holdsLease = member.hasAllRules();
        long last = log.lastIndex();
        peers = peers.with(member.configuration().members(), Set.of(), id -> newProgress(id == member.id() ? last : 0, last + 1));
        peers.find(member.id()).ifPresent(own -> {
            own.becomeReplicating();
            own.heardFrom();
        });
    }

    private Progress newProgress(long match, long next) {
        CoreOptions.Limits limits = member.options().limits();
        return new Progress(match, next, limits.inflightMessages(), limits.inflightBytes());
    }

    /** Logs an empty entry: with it, everything that earlier terms left is committed (paper section 5.4.2). */
    void begin() {
        logEntries(List.of(new Entry(0, 0, EntryType.NORMAL, ByteString.EMPTY)));
    }

    @Override
    public ConsensusStatus.Role kind() {
        return ConsensusStatus.Role.LEADER;
    }

    @Override
    public long leader() {
        return member.id();
    }

    ProgressMap peers() {
        return peers;
    }

    // --- Time.

    @Override
    public void tick() {
        heartbeatElapsedTicks++;
        if (member.tickLeaderSpan()) {
            if (member.has(ElectionRule.RESIGN_WITHOUT_QUORUM) && !quorumIsActive()) {
                member.out().trace(new TraceEvent.Resigned(member.term()));
                member.becomeFollower(member.term(), 0);
                return;
            }
            holdsLease = member.hasAllRules() && !timeoutNowSent && !assumedActive;
            assumedActive = false;
            // A transfer that takes longer than an election would is given up.
            transferee = 0;
        }
        if (heartbeatElapsedTicks >= member.options().heartbeatTicks()) {
            heartbeatElapsedTicks = 0;
            heartbeat(reads.newestContext());
        }
    }

    /** True if a quorum was active in the span that ends now; begins the next. The leader counts itself. */
    private boolean quorumIsActive() {
        boolean active = member.configuration().voters().isQuorum(id -> peers.find(id).filter(Progress::isRecentlyActive).isPresent());
        peers.forEachBut(member.id(), (id, progress) -> progress.clearRecentlyActive());
        return active;
    }

    /** Other rules hold from now on; with all of them, a lease begins after a span in which a quorum was heard of. */
    void rulesChanged() {
        holdsLease = false;
    }

    void assumeAllActive() {
        assumedActive = true;
        peers.forEach((id, progress) -> progress.heardFrom());
    }

    // --- Proposals.

    @Override
    public StepResult propose(List<ByteString> payloads) {
        long bytes = 0;
        for (int i = 0; i < payloads.size(); i++) {
            bytes += payloads.get(i).size();
        }
        StepResult admitted = admit(bytes);
        if (admitted == StepResult.TAKEN) {
            long term = member.term();
            for (int i = 0; i < payloads.size(); i++) {
                log.append(new Entry(term, log.lastIndex() + 1, EntryType.NORMAL, payloads.get(i)));
            }
            appended();
        }
        return admitted;
    }

    @Override
    public StepResult proposeEntries(List<Entry> drafts) {
        StepResult admitted = admit(EntryWindow.payloadBytes(drafts));
        if (admitted == StepResult.TAKEN) {
            logEntries(drafts.stream().anyMatch(draft -> draft.type() != EntryType.NORMAL) ? gate.pass(drafts) : drafts);
        }
        return admitted;
    }

    boolean awaitsInheritedEntries() {
        return gate.awaitsInheritedEntries();
    }

    private StepResult admit(long payloadBytes) {
        if (!member.configuration().isMember(member.id())) {
            return StepResult.NO_LEADER;
        }
        if (transferee != 0) {
            return StepResult.TRANSFERRING;
        }
        // The first always fits, however large, and so does one without payload: leaving a joint configuration must never be refused.
        if (uncommittedBytes > 0 && payloadBytes > 0 && uncommittedBytes + payloadBytes > member.options().limits().uncommittedBytes()) {
            return StepResult.TOO_MUCH_UNCOMMITTED;
        }
        uncommittedBytes += payloadBytes;
        return StepResult.TAKEN;
    }

    private void logEntries(List<Entry> drafts) {
        for (Entry draft : drafts) {
            log.append(new Entry(member.term(), log.lastIndex() + 1, draft.type(), draft.data()));
        }
        appended();
    }

    private void appended() {
        member.out().appendAccepted(member.id(), member.term(), log.lastIndex());
        broadcast();
    }

    /** Entries with this much payload were applied here. */
    void applied(long payloadBytes) {
        uncommittedBytes = Math.max(0, uncommittedBytes - payloadBytes);
        if (member.configuration().autoLeave() && gate.isOpen()) {
            proposeEntries(List.of(new Entry(0, 0, EntryType.CONF_CHANGE_V2, ByteString.EMPTY)));
        }
    }

    void configurationChanged(Set<Long> dropped) {
        // New members begin behind the log's end and count as live until the next span.
        peers = peers.with(member.configuration().members(), dropped, id -> {
            Progress fresh = newProgress(0, Math.max(log.lastIndex(), 1));
            fresh.heardFrom();
            return fresh;
        });
        loading.removeAll(dropped);
        if (!member.configuration().isVoter(member.id())) {
            // A removed leader goes on leading, unless the option says otherwise, so that the change reaches the others; its own log no longer counts.
            if (member.options().has(RaftFeature.STEP_DOWN_ON_REMOVAL)) {
                member.becomeFollower(member.term(), 0);
            }
            return;
        }
        if (advanceCommit()) {
            broadcast();
        } else {
            // New members need not wait for a heartbeat or the next proposal.
            peers.forEachBut(member.id(), (id, progress) -> trySend(id, progress, Empty.SKIP));
        }
        if (transferee != 0 && !member.configuration().isVoter(transferee)) {
            transferee = 0;
        }
    }

    // --- Sending.

    /** Sends every peer the entries that it lacks, or an empty append with the commit index. */
    private void broadcast() {
        peers.forEachBut(member.id(), (id, progress) -> trySend(id, progress, Empty.SEND));
    }

    /** Sends appends with entries as long as there are some and the window is open. */
    private void sendAll(long to, Progress progress) {
        boolean sent = true;
        while (sent) {
            sent = trySend(to, progress, Empty.SKIP);
        }
    }

    private boolean trySend(long to, Progress progress, Empty empty) {
        if (progress.isPaused() || loading.contains(to)) {
            return false;
        }
        long previous = progress.next() - 1;
        if (previous < log.base()) {
            return sendFromBelow(to, progress);
        }
        List<Entry> entries = progress.mayCarryEntries() ? log.slice(progress.next(), member.options().limits().appendBytes()) : List.of();
        if (entries.isEmpty() && empty == Empty.SKIP) {
            return false;
        }
        append(to, progress, new LogMark(log.term(previous), previous), entries);
        return true;
    }

    private void append(long to, Progress progress, LogMark previous, List<Entry> entries) {
        long commit = log.commit();
        member.out().append(to, member.term(), previous, entries, commit);
        progress.sentEntries(entries.size(), EntryWindow.payloadBytes(entries));
        progress.sentCommit(commit);
        if (!entries.isEmpty() && member.options().has(RaftFeature.REPEAT_PROBES_EMPTY)) {
            progress.repeatProbeEmpty();
        }
    }

    /** The peer lacks entries that are not in memory: they are loaded, or the peer gets a snapshot when they are gone. */
    private boolean sendFromBelow(long to, Progress progress) {
        long previous = progress.next() - 1;
        if (previous < log.firstIndex() && !followsSnapshot(previous)) {
            return sendSnapshot(to, progress);
        }
        // The entry before the first is loaded with the others, for its term, unless that is known. An empty append needs no others.
        long from = followsSnapshot(previous) ? progress.next() : previous;
        load(new Outbox.Load(to, from, progress.mayCarryEntries() ? log.base() + 1 : from + 1, member.options().limits().appendBytes()));
        return false;
    }

    private void load(Outbox.Load load) {
        loading.add(load.peer());
        member.out().load(load);
    }

    /** True when the log goes on right after the newest snapshot and the peer has come just as far. */
    private boolean followsSnapshot(long previous) {
        return previous == member.newestSnapshot().index() && previous == log.firstIndex() - 1;
    }

    /** Entries for a peer came from the log; none when they are gone. */
    void loaded(Outbox.Load request, List<Entry> entries) {
        if (!loading.remove(request.peer())) {
            return;
        }
        peers.find(request.peer()).filter(progress -> !progress.isPaused()).ifPresent(progress -> {
            long previous = progress.next() - 1;
            boolean withPrevious = request.fromIndex() == previous;
            boolean afterSnapshot = request.fromIndex() == progress.next() && followsSnapshot(previous);
            if (!withPrevious && !afterSnapshot) {
                // The peer answered meanwhile, and needs other entries.
                trySend(request.peer(), progress, Empty.SKIP);
            } else if (entries.isEmpty()) {
                sendSnapshot(request.peer(), progress);
            } else if (withPrevious && entries.size() == 1 && progress.mayCarryEntries() && request.mostBytes() < Long.MAX_VALUE) {
                // The page had no room for the needed entry, only for the one before it: load both, whatever their size.
                load(new Outbox.Load(request.peer(), previous, previous + 2, Long.MAX_VALUE));
            } else if (withPrevious) {
                Entry first = entries.getFirst();
                append(request.peer(), progress, new LogMark(first.term(), first.index()), window(progress, entries.subList(1, entries.size())));
            } else {
                append(request.peer(), progress, new LogMark(member.newestSnapshot().term(), previous), window(progress, entries));
            }
        });
    }

    private static List<Entry> window(Progress progress, List<Entry> entries) {
        return progress.mayCarryEntries() ? List.copyOf(entries) : List.of();
    }

    private boolean sendSnapshot(long to, Progress progress) {
        Snapshot snapshot = member.newestSnapshot();
        // A peer that does not answer could not take it. A snapshot is useless if it does not bring the peer further, or if the log does not
        // continue from it.
        boolean useful = snapshot.index() > progress.match() && snapshot.index() + 1 >= log.firstIndex();
        if (!progress.isRecentlyActive() || !useful) {
            return false;
        }
        progress.becomeSendingSnapshot(snapshot.index());
        member.out().snapshot(to, member.term(), snapshot);
        member.out().trace(new TraceEvent.SnapshotSent(to, snapshot.index()));
        return true;
    }

    /** Sends every peer a heartbeat, with a commit index no higher than what the peer is known to have. */
    private void heartbeat(ByteString context) {
        long commit = log.commit();
        peers.forEachBut(member.id(), (id, progress) -> {
            long safe = Math.min(progress.match(), commit);
            member.out().heartbeat(id, member.term(), safe, context);
            progress.sentCommit(safe);
        });
    }

    // --- Messages.

    @Override
    public StepResult receive(Message message) {
        switch (message.type()) {
            case PROPOSE -> {
                return proposeEntries(message.entries());
            }
            case READ_INDEX -> read(new PendingReads.Request(message.from(), message.entries().getFirst().data()));
            case TRANSFER_LEADER -> transferLeader(message.from());
            case APPEND_RESPONSE -> peers.find(message.from()).ifPresent(progress -> appendAnswered(message, progress));
            case HEARTBEAT_RESPONSE -> peers.find(message.from()).ifPresent(progress -> heartbeatAnswered(message, progress));
            case APPEND, HEARTBEAT, SNAPSHOT ->
                    throw new IllegalStateException("two leaders in term " + member.term() + ": " + member.id() + " and " + message.from());
            case VOTE, VOTE_RESPONSE, PRE_VOTE, PRE_VOTE_RESPONSE, TIMEOUT_NOW, READ_INDEX_RESPONSE -> { }
        }
        return StepResult.TAKEN;
    }

    private void appendAnswered(Message message, Progress progress) {
        progress.heardFrom();
        if (message.reject()) {
            appendRefused(message, progress);
        } else if (message.index() > log.lastIndex()) {
            throw new IllegalStateException(message.from() + " has entry " + message.index() + " beyond last " + log.lastIndex());
        } else if (progress.acknowledged(message.index()) || confirmsProbe(message, progress)) {
            appendAccepted(message, progress);
        }
    }

    /**
     * True if a probed peer confirms the index that it was known to have. A peer also answers a delayed message of an old term with index 0, to tell its
     * term. Unless the probe asked for that index, such an answer says nothing about the peer's log, and must not cause a snapshot.
     */
    private static boolean confirmsProbe(Message message, Progress progress) {
        return progress.phase() instanceof Probing && progress.match() == message.index() && (message.index() > 0 || progress.next() == 1);
    }

    private void appendRefused(Message message, Progress progress) {
        member.out().trace(new TraceEvent.AppendRefused(message.from(), message.index(), message.rejectHint()));
        long hint = message.rejectHint();
        if (message.logTerm() > 0) {
            // The peer's log has this term at the hint and nothing higher before it: where ours has more, they cannot agree.
            hint = log.lastNotAbove(hint, message.logTerm()).index();
        }
        if (progress.stepBack(message.index(), hint)) {
            trySend(message.from(), progress, Empty.SEND);
        }
    }

    private void appendAccepted(Message message, Progress progress) {
        switch (progress.phase()) {
            case Probing probing -> progress.becomeReplicating();
            case SendingSnapshot sending -> {
                // The peer may have another snapshot than the one sent: if this log has the next entry, the peer can follow.
                if (progress.match() + 1 >= log.firstIndex()) {
                    progress.becomeReplicating();
                }
            }
            case Replicating replicating -> replicating.inflights().freeUpTo(message.index());
        }
        boolean own = message.from() == member.id();
        if (advanceCommit()) {
            broadcast();
        } else if (!own && progress.canBumpCommit(log.commit())) {
            trySend(message.from(), progress, Empty.SEND);
        }
        if (!own) {
            sendAll(message.from(), progress);
            if (message.from() == transferee && progress.match() == log.lastIndex()) {
                sendTimeoutNow();
            }
        }
    }

    /** Only entries of the own term are counted; they commit all before them (paper section 5.4.2). */
    private boolean advanceCommit() {
        long index = member.configuration().voters().committedIndex(peers::match);
        if (index <= log.commit() || log.term(index) != member.term()) {
            return false;
        }
        log.commitTo(index);
        reads.takePostponed().forEach(this::read);
        return true;
    }

    private void heartbeatAnswered(Message message, Progress progress) {
        progress.heardFrom();
        progress.resume();
        // A peer with a full window gets an empty append, which detects lost ones (replicate_pause.txt); a probed peer that lacks
        // nothing gets one too, or it would be probed for ever (heartbeat_resp_recovers_from_probing.txt).
        if (progress.match() < log.lastIndex() || progress.phase() instanceof Probing) {
            trySend(message.from(), progress, Empty.SEND);
        }
        if (message.from() == transferee && progress.match() == log.lastIndex() && member.options().has(RaftFeature.REPEAT_TIMEOUT_NOW)) {
            sendTimeoutNow();
        }
        if (!message.context().isEmpty()) {
            reads.acknowledged(message.from(), message.context(), member.configuration().voters())
                    .forEach(answer -> answer(answer.request(), answer.index()));
        }
    }

    // --- Reads.

    @Override
    public StepResult readIndex(ByteString context) {
        read(new PendingReads.Request(member.id(), context));
        return StepResult.TAKEN;
    }

    private void read(PendingReads.Request request) {
        // etcd's library answers a sole voter's reads even here; after a restart its commit index may be lower than in earlier answers.
        if (log.term(log.commit()) != member.term()) {
            reads.postpone(request);
        } else if (member.configuration().isSoleVoter(member.id()) || (holdsLease && member.options().has(RaftFeature.LEASE_READS))) {
            answer(request, log.commit());
        } else if (member.configuration().voters().isQuorum(id -> id == member.id() || id == request.origin())) {
            // The member that asks followed this leader when it sent the request, so it had voted for no later one: as good as its answer to a
            // heartbeat, but for this read alone, because earlier ones may have begun after that moment.
            answer(request, log.commit());
        } else {
            reads.begin(request, log.commit(), member.id());
            heartbeat(reads.newestContext());
        }
    }

    private void answer(PendingReads.Request request, long index) {
        if (request.origin() == member.id()) {
            member.out().readAnswered(index, request.context());
        } else {
            member.out().readIndexResponse(request.origin(), member.term(), index, request.context());
        }
    }

    // --- Transfer and reports.

    @Override
    public void transferLeader(long target) {
        Optional<Progress> progress = peers.find(target);
        if (progress.isEmpty() || member.configuration().isLearner(target) || target == transferee) {
            return;
        }
        transferee = 0;
        if (target == member.id()) {
            return;
        }
        member.restartElectionTimer();
        transferee = target;
        if (progress.get().match() == log.lastIndex()) {
            sendTimeoutNow();
        } else {
            trySend(target, progress.get(), Empty.SEND);
        }
    }

    private void sendTimeoutNow() {
        member.out().timeoutNow(transferee, member.term());
        timeoutNowSent = true;
        holdsLease = false;
    }

    /** Appends to this peer were lost; it refuses all that follow the first lost one. */
    void unreachable(long peer) {
        peers.find(peer).ifPresent(progress -> {
            if (progress.phase() instanceof Replicating) {
                progress.becomeProbing();
            }
        });
    }

    void snapshotSent(long peer, SnapshotOutcome outcome) {
        peers.find(peer).ifPresent(progress -> {
            if (!(progress.phase() instanceof SendingSnapshot)) {
                return;
            }
            switch (outcome) {
                case DELIVERED -> progress.becomeProbing();
                case FAILED -> progress.snapshotFailed();
            }
            // Wait for its answer, or for a heartbeat's, before the next append.
            progress.pause();
        });
    }
}
