package io.tenon.runtime.member.apply;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.Stall;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSink;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.runtime.member.proposal.ProposalCheck;
import io.tenon.runtime.member.proposal.ProposalPipeline;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.consensus.CommitSink;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.Rows;
import io.tenon.spi.state.SnapshotFollower;
import io.tenon.spi.state.StateMachine;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * The only writer of replicated state in memory. Applies committed entries in order, publishes what readers see once per batch, and only then
 * answers, so that a client that has an answer also reads its effect.
 *
 * <p>The loop pauses before an entry while a state machine or the engine is missing, while too much is unsaved, while the heap has no space for its effect
 * ({@link StateMemory}), or while consensus applies a changed configuration. It never skips one: {@code applied} grows by one with each entry.
 */
public final class ApplyLoop implements Loop, CommitSink {
    /** Tasks from other threads that may wait. */
    private static final int MOST_TASKS = 131_072;
    /** Limit for tasks of clients; the rest is for tasks that must not be lost. */
    private static final int MOST_REFUSABLE_TASKS = 16_384;
    private static final int TASKS_A_STEP = 8_192;
    private static final int ENTRIES_A_STEP = 4_096;
    /** Until a batch is published, readers keep the old copy of each leaf of the index that has got a key, which is many times the size of that key. */
    private static final int MAX_STEP_BYTES = 256 << 10;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Interval of ticks once nothing has happened for as long and no request waits. */
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long NOTHING = -1;

    private final StateMachines machines;
    private final StorageCoordinator storage;
    private final ProposalPipeline pipeline;
    private final CurrentConsensus consensus;
    private final LinearizableReads reads;
    private final LoopHost host;
    private final ApplyTimes times = new ApplyTimes();
    private final ApplyProgress progress = new ApplyProgress();
    private final Leadership leadership = new Leadership();
    private final StateMemory memory = new StateMemory(HeapBudget.STATE.bytes());
    private final EntryApplier applier;
    private final PermissionPrecheck precheck;
    private final Inbox<Runnable> tasks = new Inbox<>(MOST_TASKS);
    private final CommittedEntries committed = new CommittedEntries();

    private volatile LogMark applied;
    /** Readers see everything up to this index, which is {@link #NOTHING} while state is replaced. Written by this loop alone. */
    private volatile long shown = NOTHING;
    private long appliedBytes;
    /** Written by this loop alone. */
    private volatile boolean paused = true;
    /** The backlog that was committed while nothing could be applied is being applied. Written by this loop alone. */
    private volatile boolean catchingUp = true;
    /** The state is being replaced by a snapshot; {@link #paused} is for the replacement of bundles. */
    private volatile boolean replacing;
    /**
     * Index of the newest snapshot that consensus announced. Written before later entries are handed over: a step that takes such an entry
     * sees this, and waits for {@link #replaced}.
     */
    private volatile long announced;
    private boolean held;
    private boolean stale;
    private long tickAtNanos;
    private long busyAtNanos;
    private boolean resting;
    private long nowNanos;
    private volatile Optional<LoopHandle> handle = Optional.empty();
    private LongConsumer onTick = now -> { };
    private Runnable onPublish = () -> { };
    private final Consumer<MembershipPort> onMembers;
    private final Consumer<Snapshot> onSnapshot;

    public ApplyLoop(StateMachines machines, StorageCoordinator storage, ProposalPipeline pipeline, Environment environment) {
        this.machines = machines;
        this.storage = storage;
        this.pipeline = pipeline;
        consensus = pipeline.consensus();
        applied = environment.applied();
        host = environment.host();
        onMembers = environment.onMembers();
        onSnapshot = environment.onSnapshot();
        tickAtNanos = host.nowNanos();
        busyAtNanos = tickAtNanos;
        reads = new LinearizableReads(this::mustRun, environment.readTimeoutNanos(), host::nowNanos, this::wake);
        precheck = new PermissionPrecheck(machines, pipeline, this::wake);
        applier = new EntryApplier(new EntryApplier.Dependencies(machines, storage, pipeline, environment.headers(), times, memory),
                consensus::forEntries, this::mustRun, this::invalidate);
    }

    /**
     * What the loop uses of its node. The callbacks run on this loop.
     *
     * @param applied    last entry that is in the state machines
     * @param host       runs the loop; its clock is for calls from other threads, too
     * @param onMembers  gets the membership after each batch, changed or not
     * @param onSnapshot gets a snapshot that replaces the state
     */
    public record Environment(LogMark applied, long readTimeoutNanos, LoopHost host, LongFunction<ResponseHeader> headers,
                              Consumer<MembershipPort> onMembers, Consumer<Snapshot> onSnapshot) {
    }

    /** Begins to step the loop; it applies nothing before {@link #pause} ends the first pause. */
    public void start() {
        LoopHandle started = host.attach(LoopRole.APPLY, "apply", this);
        handle = Optional.of(started);
        tasks.onOffer(started::wakeSoon);
        committed.onOffer(started::wake);
    }

    /** For work that is due at the next tick, because ticks may be far apart. Thread-safe. */
    public void wake() {
        handle.ifPresent(LoopHandle::wake);
    }

    /** Adds a callback that gets the time at every tick of an unpaused loop. Called before the loop is stepped. */
    public void onTick(LongConsumer tick) {
        onTick = onTick.andThen(tick);
    }

    /** Sets the callback that runs whenever readers get a new state. Called before the loop is stepped. */
    public void onPublish(Runnable callback) {
        onPublish = callback;
    }

    /** Place of the last applied entry. Thread-safe. */
    public LogMark applied() {
        return applied;
    }

    /** Bytes of all entries that were applied since the start. Called on this loop only. */
    public long appliedBytes() {
        return appliedBytes;
    }

    /**
     * Committed entries that wait to be applied. The backlog from the replacement of a bundle does not count, not even afterwards: the calls
     * that waited meanwhile arrive at that moment. Thread-safe.
     */
    public long entriesBehind() {
        return catchingUp || isHeldUp() ? 0 : lag();
    }

    private boolean isHeldUp() {
        return stopped() || !storage.attached();
    }

    private long lag() {
        return consensus.forEntries().map(now -> now.status().commit() - applied.index()).orElse(0L);
    }

    /** Runs work between entries, also while the loop is paused. False when the queue is full. Thread-safe. */
    public boolean run(Runnable work) {
        // Confirmed reads have their own limit. If they counted here, a flood of reads would refuse renewals.
        return tasks.size() - reads.tasks() < MOST_REFUSABLE_TASKS && tasks.offer(work);
    }

    /** As {@link #run}, for work that is limited elsewhere and must not be lost. */
    public void mustRun(Runnable work) {
        if (!tasks.offer(work)) {
            throw new IllegalStateException("apply loop has " + tasks.size() + " tasks waiting");
        }
    }

    /** Triggers the next tick at once, because a start waits for work that is done in ticks. Thread-safe. */
    public void tickSoon() {
        run(() -> tickAtNanos = nowNanos);
    }

    /** Called on any thread. */
    public void report(MetricSink sink) {
        sink.gauge("etcd_server_proposals_applied_total", "Index of the last entry that is applied.", applied.index());
        leadership.reportChanges(sink);
        if (consensus.get().filter(now -> now.status().leader() != 0).isPresent()) {
            leadership.reportAge(sink, host.nowNanos());
        }
        sink.gauge("etcd_server_snapshot_apply_in_progress_total", "1 while the state is replaced by a snapshot of the leader.", replacing ? 1 : 0);
        sink.gauge("tenon_apply_tasks_waiting", "Tasks that wait for the apply loop.", tasks.size());
        times.report(sink);
    }

    /** Whether this loop does its work. Thread-safe. */
    public ApplyProgress progress() {
        return progress;
    }

    /** The heap that the state takes. Thread-safe. */
    public StateMemory memory() {
        return memory;
    }

    /** True while the next entry waits for space in the heap. Thread-safe. */
    public boolean awaitsHeap() {
        return applier.awaitsHeap();
    }

    /** Linearizable reads that wait. Thread-safe. */
    public LinearizableReads reads() {
        return reads;
    }

    /** Checks and proposes clients' requests. */
    public PermissionPrecheck precheck() {
        return precheck;
    }

    /**
     * True if readers see every write that was acknowledged: in a cluster without other members each acknowledgement leaves this loop after the write was
     * shown. Thread-safe.
     */
    public boolean isCurrent() {
        // This is read first: readers never see less later, so both conditions hold when consensus answers. In the other order this member
        // could have stopped deciding alone before it showed enough, and at no moment both conditions would hold.
        long seen = shown;
        Optional<Consensus> now = consensus.get();
        return now.isPresent() && now.get().decidesAloneSince(seen);
    }

    /** Thread-safe. */
    public void awaitLinearizable(Reply<Long> reply) {
        reads.ask(consensus.get(), reply);
    }

    /** The term in which this member leads, as the machines were last told; empty if it does not lead. Called on this loop only. */
    public OptionalLong ledTerm() {
        return leadership.ledTerm();
    }

    /** While paused no state machine is touched by this loop. Called on this loop only. */
    public void pause(boolean now) {
        shown = NOTHING;
        paused = now;
    }

    /** Runs work that reads a whole store in the place of this loop's next step, on a thread that may block. Called on this loop only. */
    public void lend(String name, Runnable work) {
        progress.onLend();
        handle.orElseThrow().lend(name, work);
    }

    /** Applies no entry until {@link #consensusLeft}. Called on this loop only. */
    public void holdEntries() {
        held = true;
    }

    /**
     * Consensus was closed: when it is back, it hands over again the entries that are not applied yet. Called on this loop only, after
     * {@link #holdEntries} and the close.
     */
    public void consensusLeft() {
        consensus.forget();
        committed.clear();
        held = false;
        leadership.resign();
        if (!stopped()) {
            tellLeadership();
        }
    }

    private boolean stopped() {
        return paused || replacing;
    }

    /**
     * A snapshot replaces the state: nothing is applied before {@link #replaced}, and entries that the snapshot holds never are. Called on
     * this loop only.
     */
    public void replacing(LogMark by) {
        if (by.index() <= applied.index()) {
            throw new IllegalStateException("snapshot at " + by.index() + " after " + applied.index() + " was applied");
        }
        shown = NOTHING;
        replacing = true;
        committed.dropUpTo(by.index());
    }

    /** True from {@link #replacing} to {@link #replaced}. Thread-safe. */
    public boolean isReplacing() {
        return replacing;
    }

    /** The machines have the state of the snapshot: continues after it. Called on this loop only. */
    public void replaced(LogMark by) {
        pipeline.overtaken(by);
        applied = by;
        replacing = false;
        applier.onStateReplaced();
        stale = true;
        storage.beginChanges(by, () -> machines.keyspace().revision(), nowNanos);
        if (!paused) {
            tellLeadership();
        }
        consensus.forEntries().ifPresent(now -> now.applied(by.index()));
    }

    /**
     * etcd has written the store since: rows that it does not know are older than the others. Called on this loop only, before {@link
     * #restoreFromSnapshot}.
     */
    public void forgetUnsharedRows(Snapshot snapshot) {
        for (StateMachine machine : machines.inOrder()) {
            if (machine instanceof SnapshotFollower follower) {
                follower.forgetRows(applier.between(applied, nowNanos), snapshot);
            }
        }
    }

    /** Gives the restored machines the message of a snapshot that is not newer than their state. Called on this loop only. */
    public void restoreFromSnapshot(Snapshot snapshot) {
        for (StateMachine machine : machines.inOrder()) {
            machine.restoreFromSnapshot(applier.between(applied, nowNanos), snapshot.data());
        }
        stale = true;
    }

    /**
     * After {@link #restoreFromSnapshot} at a start: replays the later entries to machines that began with the snapshot's message. Called on
     * this loop only, which waits for the disk then.
     */
    public void catchUp(LogSession log, Snapshot snapshot) {
        List<SnapshotFollower> behind = machines.inOrder().stream().filter(SnapshotFollower.class::isInstance).map(SnapshotFollower.class::cast)
                .filter(SnapshotFollower::isBehind).toList();
        if (behind.isEmpty()) {
            return;
        }
        lend("missed-entries", () -> {
            new EntryReplay(behind, mark -> applier.between(mark, nowNanos)).show(log, snapshot.index(), applied);
            stale = true;
        });
    }

    /** Makes the next step publish new rows to readers. Called on this loop only. */
    public void invalidate() {
        stale = true;
    }

    @Override
    public boolean committed(List<Entry> entries) {
        return committed.offer(entries);
    }

    @Override
    public void snapshot(Snapshot snapshot) {
        announced = snapshot.index();
        mustRun(() -> onSnapshot.accept(snapshot));
    }

    @Override
    public void statusChanged(ConsensusStatus status) {
        mustRun(() -> {
            if (leadership.follow(status, nowNanos) && status.isLeader()) {
                pipeline.elected(nowNanos);
            }
            if (status.leader() != 0) {
                // Requests that wait for a leader are sent at ticks.
                tickAtNanos = nowNanos;
            }
            if (!stopped()) {
                tellLeadership();
            }
        });
    }

    /** Tells every machine whether this member leads; also after one was replaced. Called on this loop only. */
    public void tellLeadership() {
        for (StateMachine machine : machines.inOrder()) {
            machine.leadershipChanged(ledTerm().isPresent(), nowNanos);
        }
    }

    @Override
    public long wakeAtNanos() {
        return Loop.earlier(tickAtNanos, stopped() ? NEVER : storage.sealAtNanos());
    }

    @Override
    public int step(long stepNanos) {
        nowNanos = stepNanos;
        progress.onStepBegin();
        if (isAsked()) {
            busyAtNanos = nowNanos;
            tickAtNanos = resting ? nowNanos : tickAtNanos;
        }
        int done = 0;
        // First, so that machines learn of lost time before they get requests.
        if (nowNanos - tickAtNanos >= 0) {
            tick();
            done++;
        }
        done += tasks.drain(Runnable::run, TASKS_A_STEP);
        int applying = 0;
        if (!stopped()) {
            if (storage.changes().needsOrigin() && storage.attached()) {
                storage.beginChanges(applied, () -> machines.keyspace().revision(), nowNanos);
            }
            done += precheck.isIdle() ? 0 : precheck.step(request -> applier.refusalOfUser(applied, nowNanos, request));
            if (storage.rowsChanged() && storage.holdsDerivedRows()) {
                // The published rows refer to them even after they are saved.
                publish();
            }
            applying = applyCommitted();
            storage.sealIfDue(applied, nowNanos);
        }
        catchingUp = isHeldUp() || catchingUp && lag() > ProposalCheck.MAX_ENTRIES_BEHIND;
        if (applying > 0 || stale || storage.rowsChanged()) {
            publish();
        }
        if (applying > 0) {
            consensus.forEntries().ifPresent(now -> now.applied(applied.index()));
        }
        progress.onStepEnd(tickAtNanos, applying > 0 ? Optional.empty() : obstacle());
        return done + applying + applier.sendAnswers() + reads.release(stopped() ? 0 : applied.index());
    }

    /** Why a step has applied no entry, unless there was none. */
    private Optional<Stall.Cause> obstacle() {
        if (replacing || announced > applied.index()) {
            return Optional.of(Stall.Cause.RESTORE);
        } else if (paused) {
            return Optional.of(Stall.Cause.MISSING_BUNDLE);
        } else if (applier.awaitsConfState()) {
            return Optional.of(Stall.Cause.RAFT_LOOP);
        } else if (!committed.hasFetched() && !committed.hasQueued()) {
            return Optional.empty();
        } else if (held || !storage.attached()) {
            return Optional.of(Stall.Cause.MISSING_BUNDLE);
        } else if (!storage.hasRoom()) {
            return Optional.of(Stall.Cause.STORE);
        } else if (applier.awaitsHeap()) {
            return Optional.of(Stall.Cause.HEAP);
        }
        // Entries in the queue have arrived during this step.
        return committed.hasFetched() ? Optional.of(Stall.Cause.UNKNOWN_ENTRY) : Optional.empty();
    }

    private boolean isAsked() {
        return tasks.size() > 0 || committed.hasQueued() || !precheck.isIdle() || !pipeline.isIdle() || !reads.isIdle();
    }

    private int applyCommitted() {
        int count = 0;
        long endBytes = appliedBytes + MAX_STEP_BYTES;
        // Without an engine an entry could not read the rows it asks for.
        while (count < ENTRIES_A_STEP && appliedBytes < endBytes && !held && storage.attached() && storage.hasRoom() && !applier.awaitsConfState()) {
            if (!committed.fetch() || announced > applied.index() || !apply(committed.first())) {
                break;
            }
            committed.removeFirst();
            count++;
        }
        return count;
    }

    /** False when the entry cannot be applied now; it stays the next one. */
    private boolean apply(Entry entry) {
        if (entry.index() != applied.index() + 1) {
            throw new IllegalStateException("entry " + entry.index() + " committed after " + applied.index() + " was applied");
        }
        LogMark mark = new LogMark(entry.term(), entry.index());
        boolean done = applier.apply(entry, mark, nowNanos);
        if (done) {
            if (mark.term() != applied.term() && !pipeline.isIdle()) {
                // Requests that were lost with the previous leader are proposed again at a tick.
                tickAtNanos = nowNanos;
            }
            applied = mark;
            appliedBytes += entry.data().size();
            // Two clusters with the same flags begin with the same changes of members, so only a request tells them apart.
            storage.changes().applied(mark, entry.type() == EntryType.NORMAL ? entry.data() : ByteString.EMPTY);
        }
        return done;
    }

    private void tick() {
        resting = !stopped() && nowNanos - busyAtNanos >= REST_NANOS && machines.areAtRest();
        tickAtNanos = host.nextBeatNanos(nowNanos, resting ? REST_NANOS : TICK_NANOS);
        pipeline.tick(nowNanos, applied);
        reads.tick(consensus.get(), nowNanos);
        if (stopped() || applier.awaitsConfState()) {
            return;
        }
        for (StateMachine machine : machines.inOrder()) {
            machine.tick(applier.between(applied, nowNanos), nowNanos);
        }
        onTick.accept(nowNanos);
        stale = true;
    }

    private void publish() {
        if (stopped()) {
            storage.releaseAwaited();
            return;
        }
        stale = false;
        Rows rows = storage.rows();
        for (StateMachine machine : machines.inOrder()) {
            machine.publish(rows);
        }
        storage.rowsPublished();
        machines.events().published(machines.keyspace().revision());
        shown = applied.index();
        machines.membershipInPlace().ifPresent(onMembers);
        memory.update(machines.neededHeapBytes() + storage.engineHeapBytes(), machines.keyspace().isCompacting() || storage.willFreeHeap());
        memory.expectRows(storage.engineHeapBytes() > 0 ? storage.unsavedBytes() : 0);
        pipeline.onStateCounted();
        onPublish.run();
    }

    /** Answers all that wait; called once the loop has stopped. */
    public void stop() {
        applier.sendAnswers();
        reads.stop();
        precheck.stop();
        pipeline.stop();
    }
}
