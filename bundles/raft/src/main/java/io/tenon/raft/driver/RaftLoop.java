package io.tenon.raft.driver;

import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.consensus.ReadIndexReply;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHost;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.Outbox;
import io.tenon.raft.core.RaftCore;
import io.tenon.raft.core.TraceEvent;
import io.tenon.spi.consensus.CommitSink;
import io.tenon.spi.consensus.ConsensusStart;
import io.tenon.spi.consensus.MessageSink;
import io.tenon.spi.consensus.MessageSink.Forwarding;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogSession;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the core. A step takes in a bounded amount, in one order: what became durable, time, requests, messages,
 * proposals (all of them as one core step), reads; then it carries out the outbox: messages leave, entries go to the log without waiting
 * for it, committed entries go to the apply loop.
 *
 * <p>It blocks in one case only: after a restart, and for peers that need entries no longer in memory, entries are read from the log, at most
 * a page of 1 MiB a step.
 */
final class RaftLoop implements Loop {
    static final int MOST_MESSAGES_A_STEP = 256;
    /** With these rules a pre-vote cannot depose a leader that has not been heard yet, as after the restart of one member. */
    private static final Set<ElectionRule> HARMLESS = Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN, ElectionRule.PROTECT_LIVE_LEADER);
    /** At least this much is left of the first election timeout, so that an existing leader is heard before it ends. */
    private static final int TICKS_FOR_A_HEARTBEAT = 2;
    /** The backlog stays limited during a shorter stall. An apply loop that is merely behind reports such stalls all the time. */
    private static final Duration MAX_LIMITED_STALL = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(RaftLoop.class);

    private final CommitSink sink;
    private final MessageSink peers;
    private final LogSession log;
    private final LoopHost loops;
    private final long id;
    private final RaftDriver.Inboxes inboxes;
    private final RaftCore core;
    private final OutboxWriter writer;
    private final ForwardedProposals forwarded;
    private final ProposalBatcher proposals;
    private final ReadIndexRounds reads;
    private final Ticker ticker;
    private final ApplyBacklog backlog = new ApplyBacklog();
    /** Consumers of the inboxes, made once: until a method is optimized, the JVM makes such an object by a native call. */
    private final Consumer<Message> receiveMessage;
    private final Consumer<ReadIndexReply> gatherRead;
    private final LongAdder lateHeartbeats = new LongAdder();
    private final int electionTicks;
    final StallMonitor stall;
    private final ElectionPause electionPause;
    private final TraceLog trace;
    private final NoLeaderWarning noLeader;
    private final SoleVoter soleVoter;
    private Runnable wake = () -> { };
    private final AtomicReference<Optional<Set<ElectionRule>>> newRules = new AtomicReference<>(Optional.empty());
    /** Since the start. With the seed, it dates changes of the rules, so that a recorded run can be replayed. */
    private long ticks;
    private volatile ConsensusStatus status;
    /**
     * The term and vote last given to the log. No message of a new term leaves before they are durable: a candidate that wins by the votes of others
     * alone, and forgets the term in a crash, could win the same term again and fill it with other entries.
     */
    private HardState promised;
    /** True at the start, while this member may campaign without waiting for its timer, if it disturbs no leader. */
    private boolean eager = true;
    /** The term at the start: a higher one means that another member has campaigned. */
    private final long firstTerm;
    /** Set in the first voter when most voters are connected: one of them has to begin, and two would take votes from each other. */
    private boolean begins;
    /** Read requests to the log that wait for the apply loop, or for the next step. */
    private final List<Outbox.Load> loads = new ArrayList<>();
    /** Callbacks that wait for the inbox of messages to be empty, then for the work that followed from them. */
    private final List<Runnable> behindMessages = new ArrayList<>();
    private final List<Runnable> behindOutbox = new ArrayList<>();
    /** An outbox whose snapshot has to be durable before anything else happens. */
    private Optional<Outbox> restoring = Optional.empty();
    /** The same snapshot from the moment when its saving begins. */
    private Optional<CompletableFuture<Snapshot>> saving = Optional.empty();
    /** Callbacks that wait for the status at the end of this step. */
    private final List<Runnable> behindStatus = new ArrayList<>();
    /** Committed entries that the apply loop has refused. The core hands out no more than {@link RaftDriver#APPLYING_BYTES} before some are applied. */
    private final ArrayDeque<List<Entry>> refusedCommits = new ArrayDeque<>();
    /** Configuration changes that the apply loop has and has not applied, oldest first. */
    private final ArrayDeque<Long> confChanges = new ArrayDeque<>();

    RaftLoop(ConsensusStart start, RaftCore core, RaftDriver.Inboxes inboxes) {
        this.core = core;
        this.inboxes = inboxes;
        sink = start.sink();
        peers = start.peers();
        log = start.log();
        id = start.id();
        writer = new OutboxWriter(log, core, peers, inboxes.unsaved);
        loops = start.loops();
        forwarded = new ForwardedProposals(core, start.electionTicks());
        proposals = new ProposalBatcher(core, inboxes, peers);
        long seed = start.random().nextLong();
        reads = new ReadIndexRounds(core, id, seed, start.electionTicks());
        electionPause = new ElectionPause(start.electionTicks(), seed);
        receiveMessage = this::receive;
        gatherRead = reads::gather;
        ticker = new Ticker(start.loops(), start.heartbeatMillis());
        stall = new StallMonitor(core, writer, start);
        electionTicks = start.electionTicks();
        trace = new TraceLog(id);
        noLeader = new NoLeaderWarning(Duration.ofMillis(start.heartbeatMillis()), electionTicks);
        soleVoter = new SoleVoter(id);
        status = core.status();
        firstTerm = status.term();
        promised = core.hardState();
        trace.rules(ticks, status);
    }

    /** Set once, before the loop is stepped by anything but its first wake-up. */
    void onWake(Runnable wake) {
        this.wake = wake;
        writer.onDurable(wake);
    }

    void changeRules(Set<ElectionRule> rules) {
        newRules.set(Optional.of(rules));
        wake.run();
    }

    SoleVoter soleVoter() {
        return soleVoter;
    }

    ConsensusStatus status() {
        return status;
    }

    @Override
    public long wakeAtNanos() {
        return isAtRest() ? ticker.restNanos() : ticker.nextNanos();
    }

    /** A leader without other members needs no heartbeats, and no other member could replace it. */
    private boolean isAtRest() {
        return status.isLeader() && core.configuration().isAlone(id) && writer.isIdle() && !writer.holdsBack() && newRules.get().isEmpty();
    }

    /** Ticks that are due; more than one means that this loop was blocked, or was at rest. */
    private int due(long nowNanos) {
        int due = ticker.due(nowNanos);
        if (due > 1 && status.isLeader() && !isAtRest()) {
            lateHeartbeats.increment();
        }
        return due;
    }

    /** Heartbeats that this leader sent too late. Thread-safe. */
    long lateHeartbeats() {
        return lateHeartbeats.sum();
    }

    @Override
    public int step(long nowNanos) {
        // Read before the requests: a change is requested before its entry is reported as applied, and both are seen in that order.
        long applied = inboxes.applied;
        int work = writer.proceed();
        work += tick(due(nowNanos));
        work += reportUnreachable();
        work += inboxes.requests.drain(Runnable::run, RaftDriver.MOST_REQUESTS);
        confChangesApplied(applied);
        if (applied > core.applied()) {
            core.step(new Input.Applied(applied));
            work++;
        }
        while (!refusedCommits.isEmpty() && handOver(refusedCommits.peek())) {
            refusedCommits.remove();
        }
        work += proceedRestoring();
        if (restoring.isEmpty()) {
            work += load();
            work += takeIn();
            campaignAtOnce();
            carryOut();
        }
        work += callBack();
        publishStatus();
        limitBacklog();
        if (!behindStatus.isEmpty()) {
            behindStatus.forEach(Runnable::run);
            behindStatus.clear();
        }
        // Entries to load are work for the next step.
        return work + (mayLoad() ? 1 : 0);
    }

    /** A leader of Tenon refuses writes by its own state, so only one of etcd is slowed down. A stalled member would keep it from committing. */
    private void limitBacklog() {
        long bytes = backlog.bytesAt(status.commit(), core.applied());
        long maxBytes = sink.maxBacklogBytes();
        boolean isLimited = bytes > maxBytes && !status.isLeader() && peers.forwardingTo(status.leader()) == Forwarding.WITHOUT_TERM
                && sink.stall().filter(stall -> stall.duration().compareTo(MAX_LIMITED_STALL) > 0).isEmpty();
        inboxes.unsaved.followBacklog(bytes, isLimited ? maxBytes : Long.MAX_VALUE);
    }

    private int tick(int due) {
        for (int i = 0; i < due; i++) {
            newRules.getAndSet(Optional.empty()).ifPresent(this::changeRulesNow);
            if (!electionPause.skipTick(core.status(), writer)) {
                core.step(new Input.Tick());
                ticks++;
            }
            stall.tick();
            noLeader.tick(core.status());
            reads.tick();
            forwarded.tick();
            flush();
        }
        return due;
    }

    /** Not while a snapshot is saved: its record may have a newer term than the state that was held back, and the outbox behind it stores everything. */
    private void flush() {
        if (restoring.isEmpty()) {
            writer.flush();
        }
    }

    private void changeRulesNow(Set<ElectionRule> rules) {
        if (!rules.equals(core.status().rules())) {
            core.step(new Input.RulesChanged(rules));
            trace.rules(ticks, core.status());
        }
    }

    private void receive(Message message) {
        inboxes.unsaved.remove(message.entries());
        if (message.type() == MessageType.VOTE_RESPONSE && !message.reject()) {
            electionPause.onVote(message.term(), core.status());
        }
        forwarded.receive(message);
        reads.heard(message.from());
    }

    private int reportUnreachable() {
        int reports = 0;
        for (Long peer = inboxes.unreachable.pollFirst(); peer != null; peer = inboxes.unreachable.pollFirst()) {
            core.step(new Input.ReportUnreachable(peer));
            reads.unreachable(peer);
            reports++;
        }
        return reports;
    }

    // --- Requests of the driver, which this loop takes from their inbox.

    void input(Input input) {
        core.step(input);
    }

    /**
     * A configuration change takes effect; the apply loop waits for the answer.
     *
     * @param toldApplied the applied index that was reported before this request
     */
    void applyConfChange(ConfChange change, long toldApplied, Consumer<ConfState> applied) {
        // Entries that a snapshot has overtaken are reported as applied with it, and their changes are never requested.
        confChangesApplied(toldApplied);
        if (confChanges.isEmpty()) {
            throw new IllegalStateException("a configuration change is applied that was never handed over");
        }
        // The apply loop applies them in order, and waits at each for the answer.
        long index = confChanges.remove();
        core.step(new Input.ApplyConfChange(index, change));
        applied.accept(core.configurationAt(index).toConfState());
    }

    void beginLeaving(Runnable confirmed) {
        core.step(new Input.BeginLeaving());
        behindStatus.add(confirmed);
    }

    ForwardedProposals forwarded() {
        return forwarded;
    }

    /** Runs {@code then} when the messages that are in the inbox now are taken in. */
    void afterReceived(Runnable then) {
        behindMessages.add(then);
    }

    /** The core limits its memory by itself; it only has to learn which entries the log no longer has. */
    void compacted() {
        core.step(new Input.Compacted(Math.min(log.firstIndex() - 1, core.applied())));
    }

    SortedMap<Long, PeerProgress> progress() {
        SortedMap<Long, PeerProgress> members = new TreeMap<>(Long::compareUnsigned);
        core.progress().forEach((member, progress) -> members.put(member, progress.toPeerProgress()));
        return members;
    }

    /**
     * Enough voters are connected for a first election: shortens the first election timeout as etcd does, on every member. In addition, the first
     * voter sends pre-votes at once.
     */
    void hastenElection() {
        if (eager) {
            begins = core.status().rules().containsAll(HARMLESS) && core.configuration().isFirstVoter(id);
            tick(electionTicks - TICKS_FOR_A_HEARTBEAT);
        }
    }

    // --- What a step takes in.

    /** Takes messages, proposals and reads from the inboxes, unless the disk is far behind: then they wait, and full inboxes refuse callers. */
    private int takeIn() {
        if (writer.isBehind()) {
            return 0;
        }
        int work = inboxes.messages.drain(receiveMessage, MOST_MESSAGES_A_STEP);
        // The size also counts messages that are still being put in and could not be drained.
        if (inboxes.messages.size() == 0) {
            behindOutbox.addAll(behindMessages);
            behindMessages.clear();
        }
        forwarded.offerKept();
        work += proposals.take();
        // While all rounds are in use, reads wait and share the next one.
        if (reads.hasRoom()) {
            work += inboxes.reads.drain(gatherRead, RaftDriver.MOST_READS);
            reads.begin();
        }
        return work;
    }

    /** Runs callbacks once everything received before them was taken in, and no snapshot is still being saved. */
    private int callBack() {
        if (restoring.isPresent()) {
            return 0;
        }
        int count = behindOutbox.size();
        behindOutbox.forEach(Runnable::run);
        behindOutbox.clear();
        return count;
    }

    /** Until its first campaign: it is refused while a configuration change is committed and not yet applied. */
    private void campaignAtOnce() {
        if (!eager) {
            return;
        }
        if (begins || core.configuration().isSoleVoter(id)) {
            core.step(new Input.Campaign());
        }
        ConsensusStatus now = core.status();
        eager = now.role() == ConsensusStatus.Role.FOLLOWER && now.leader() == 0 && now.term() == firstTerm;
    }

    // --- What a step hands out.

    private void carryOut() {
        while (restoring.isEmpty() && core.hasOutput()) {
            Outbox outbox = core.take();
            boolean promises = outbox.hardState().map(state -> state.mustSyncAfter(promised)).orElse(false);
            promised = outbox.hardState().orElse(promised);
            carryOut(promises ? outbox.sayingAllWhenDurable() : outbox);
        }
    }

    private static boolean hasConfChange(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.type() != EntryType.NORMAL) {
                return true;
            }
        }
        return false;
    }

    private void carryOut(Outbox outbox) {
        if (!outbox.messages().isEmpty()) {
            peers.send(outbox.messages());
        }
        for (TraceEvent event : outbox.trace()) {
            trace.write(event);
        }
        if (outbox.snapshot().isPresent()) {
            restoring = Optional.of(outbox);
            // The snapshot replaces the entries to load, and the log may no longer have them.
            loads.clear();
        } else {
            backlog.add(outbox.entries());
            // Removed members end when they learn of it. Who loses power then and forgets the commit needs their votes.
            writer.store(hasConfChange(outbox.committed()) ? outbox.synced() : outbox);
        }
        if (!outbox.committed().isEmpty() && (!refusedCommits.isEmpty() || !handOver(outbox.committed()))) {
            refusedCommits.add(outbox.committed());
        }
        for (Outbox.ReadState answered : outbox.readStates()) {
            reads.answered(answered);
        }
        loads.addAll(outbox.loads());
    }

    /** Gives committed entries to the apply loop; false when its queue is full. */
    private boolean handOver(List<Entry> committed) {
        if (!sink.committed(committed)) {
            return false;
        }
        for (Entry entry : committed) {
            if (entry.type() != EntryType.NORMAL) {
                confChanges.add(entry.index());
            }
        }
        return true;
    }

    private void confChangesApplied(long appliedIndex) {
        while (!confChanges.isEmpty() && confChanges.peek() <= appliedIndex) {
            confChanges.remove();
        }
    }

    // --- The log: entries that are no longer in memory, and snapshots.

    /** Reads one page; a page for the state machine only if its queue is not full. */
    private int load() {
        if (!mayLoad()) {
            return 0;
        }
        Outbox.Load load = loads.removeFirst();
        core.step(new Input.Loaded(load, read(load)));
        return 1;
    }

    private boolean mayLoad() {
        return restoring.isEmpty() && !loads.isEmpty() && (loads.getFirst().peer() != 0 || refusedCommits.isEmpty());
    }

    private List<Entry> read(Outbox.Load load) {
        try {
            return log.read(load.fromIndex(), load.toIndex(), load.mostBytes());
        } catch (LogException e) {
            if (load.peer() == 0) {
                throw new UncheckedIOException("committed entry " + load.fromIndex() + " cannot be read", e);
            }
            // The log may have released them since; either way the peer gets a snapshot.
            if (load.fromIndex() >= log.firstIndex()) {
                LOG.error("entries for a peer cannot be read from the log peer={} from-index={} error=\"{}\"", Long.toHexString(load.peer()),
                        load.fromIndex(), e.getMessage());
            }
            return List.of();
        }
    }

    /** Saves a snapshot that came from the leader once everything before it is durable; other work waits meanwhile. */
    private int proceedRestoring() {
        if (restoring.isEmpty() || (saving.isEmpty() && !writer.isIdle())) {
            return 0;
        }
        Outbox outbox = restoring.get();
        CompletableFuture<Snapshot> saved = saving.orElseGet(() -> save(outbox.snapshot().orElseThrow()));
        saving = Optional.of(saved);
        if (!saved.isDone()) {
            return 0;
        }
        if (saved.isCompletedExceptionally()) {
            Throwable failure = saved.exceptionNow();
            throw new IllegalStateException(failure.getMessage(), failure);
        }
        // The snapshot replaces the state, and with it everything that was not yet applied.
        refusedCommits.clear();
        sink.snapshot(saved.resultNow());
        saving = Optional.empty();
        restoring = Optional.empty();
        writer.store(outbox);
        if (!outbox.mustSync()) {
            outbox.durable().ifPresent(core::step);
        }
        return 1;
    }

    /** Away from this loop, because it takes long. */
    private CompletableFuture<Snapshot> save(Snapshot snapshot) {
        var saved = new CompletableFuture<Snapshot>();
        saved.whenComplete((_, _) -> wake.run());
        loops.runBlocking("raft-snapshot", () -> {
            try {
                log.saveSnapshot(snapshot, () -> saved.complete(snapshot));
            } catch (LogException | RuntimeException failure) {
                saved.completeExceptionally(new IllegalStateException("a snapshot could not be saved: " + failure.getMessage(), failure));
            }
        });
        return saved;
    }

    private void publishStatus() {
        ConsensusStatus before = status;
        ConsensusStatus now = core.status();
        soleVoter.follow(core, now);
        if (now.equals(before)) {
            return;
        }
        status = now;
        if (now.term() != before.term() || now.leader() != before.leader() || now.role() != before.role()) {
            reads.follow(now);
            sink.statusChanged(now);
        }
    }

    /** Called after the last step. */
    void close() {
        reads.failAll();
        flush();
    }
}
