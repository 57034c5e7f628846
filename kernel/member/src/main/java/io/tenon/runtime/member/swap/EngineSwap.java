package io.tenon.runtime.member.swap;

import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapProgress.Amount;
import io.tenon.api.text.Sizes;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.ManifestUndecidedException;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.runtime.member.storage.SessionReplacement;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.runtime.member.storage.Throttle;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One swap of the storage engine, in bounded steps on a thread that may block. Its phases follow one another as its methods do: probe, copy, verify,
 * catch up, switch, drain. Until MANIFEST is renamed, a failure leaves the serving engine as it is; afterwards the new one serves. If it is unknown whether
 * the rename is on the disk, the node stops, and both stores are kept.
 */
final class EngineSwap implements Loop, SessionReplacement {

    private static final Logger LOG = LoggerFactory.getLogger(EngineSwap.class);
    private static final int INBOX_CAPACITY = 16;
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long BYTES_A_STEP = 1 << 20;
    /** At most this much is left for the pause of the serving engine. */
    private static final long SMALL_GAP_BYTES = 256 << 10;
    private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Snapshots on their way to members or clients may read the old engine for so long. */
    private static final long LONGEST_DRAIN_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final NodeParts node;
    private final SwapPlan plan;
    private final SwapTarget target;
    private final Manifest before;
    private final EngineTrial trial;
    private final Throttle throttle;
    private final long beganNanos;
    private final Inbox<Runnable> inbox = new Inbox<>(INBOX_CAPACITY);
    private final CompletableFuture<SwapProgress> ended = new CompletableFuture<>();
    /** Completes when the serving engine has given a view, or never will. After a cancellation that may be later than the end of the swap. */
    private final CompletableFuture<Void> viewed = new CompletableFuture<>();
    /** The engine has begun to switch, or the swap was cancelled before: the engine may first have minutes of other work. */
    private final AtomicBoolean decided = new AtomicBoolean();
    private SwapPhase phase;
    /** The rows that are read: those of the serving engine while they are copied, then those of the copy. */
    private Optional<Source> source = Optional.empty();
    private Amount copied = Amount.NONE;
    private Amount verified = Amount.NONE;
    private Amount total = Amount.NONE;
    /** Set on the engine's thread at the switch. */
    private Optional<SessionReplacement.ServingSession> old = Optional.empty();
    private long drainUntilNanos;
    private long loggedAtNanos;
    private volatile SwapProgress progress;
    private volatile Optional<String> cancelled = Optional.empty();
    /** Set on the engine's thread once MANIFEST names the new engine. */
    private volatile boolean switched;

    private record Source(EngineView view, RowCursor rows) {

        Source(EngineView view) {
            this(view, new RowCursor(view));
        }
    }

    /** @param before the generation that serves */
    EngineSwap(EngineTrial trial, SwapPlan plan, SwapTarget target, Manifest before) {
        this.trial = trial;
        node = trial.node();
        phase = target.guard().isPresent() ? SwapPhase.CHECKING : SwapPhase.COPYING;
        this.plan = plan;
        this.target = target;
        this.before = before;
        beganNanos = node.host().nowNanos();
        loggedAtNanos = beganNanos;
        throttle = new Throttle(plan.bytesPerSecond(), beganNanos);
        progress = progress(phase, beganNanos, "");
    }

    /** Starts the swap; {@link #ended} completes when it is over, except for closing a late view. */
    void start() {
        LoopHandle handle = node.host().attach(LoopRole.SWAP, "swap", this);
        inbox.onOffer(handle::wake);
        CompletableFuture.allOf(ended, viewed).thenRun(() -> node.host().runBlocking("swap-end", handle::close));
        node.applyLoop().mustRun(() -> {
            try {
                node.storage().copyAt(node.applyLoop().applied(), node.host().nowNanos(), target.spool(), new StorageCoordinator.Outcome<>(
                        view -> inbox.offer(() -> beginCopy(view)), () -> inbox.offer(this::noView)));
            } catch (EngineClosedException unavailable) {
                inbox.offer(this::noView);
            }
        });
    }

    @Override
    public int step(long nowNanos) {
        int done = inbox.drain(Runnable::run, INBOX_CAPACITY);
        if (ended.isDone()) {
            return done;
        }
        if (cancelled.isPresent() && mayBeCancelled()) {
            end(SwapPhase.CANCELLED, cancelled.get());
            return 1;
        }
        // The switch has set its own limit, on the engine's thread.
        target.guard().filter(_ -> phase != SwapPhase.SWITCHING)
                .ifPresent(guard -> guard.limit(phase == SwapPhase.CHECKING ? EngineGuard.SHORT_TIMEOUT : EngineGuard.STEP_TIMEOUT));
        try {
            return done + switch (phase) {
                case CHECKING -> probe();
                case COPYING -> copy(nowNanos);
                case VERIFYING -> verify(nowNanos);
                case CATCHING_UP -> catchUp();
                case SERVING -> drain(nowNanos);
                // The engine's loop runs the switch after its earlier tasks.
                case SWITCHING, CANCELLED, FAILED -> 0;
            };
        } catch (IOException | RuntimeException failure) {
            fail(failure);
            return 1;
        } finally {
            report(nowNanos);
        }
    }

    private boolean mayBeCancelled() {
        return switch (phase) {
            case CHECKING, COPYING, VERIFYING, CATCHING_UP -> true;
            case SWITCHING -> decided.compareAndSet(false, true);
            case SERVING, CANCELLED, FAILED -> false;
        };
    }

    @Override
    public long wakeAtNanos() {
        if (ended.isDone()) {
            return NEVER;
        }
        return switch (phase) {
            case COPYING, VERIFYING -> source.isPresent() ? throttle.nextAtNanos() : NEVER;
            case CHECKING, CATCHING_UP -> node.host().nowNanos();
            case SERVING -> node.host().nowNanos() + DRAIN_POLL_NANOS;
            case SWITCHING, CANCELLED, FAILED -> NEVER;
        };
    }

    private void noView() {
        viewed.complete(null);
        engineLeft();
    }

    private void beginCopy(EngineView view) {
        viewed.complete(null);
        if (ended.isDone()) {
            view.close();
            return;
        }
        source = Optional.of(new Source(view));
        total = new Amount(RowCursor.count(view), node.storage().size().uncompressed().inUseBytes());
        LOG.info("swap copies from={} to={} generation={} applied-index={} rows={}", before.engine(), plan.engine(), target.manifest().generation(),
                view.applied().index(), total.rows());
    }

    private int probe() throws IOException {
        target.probe();
        phase = SwapPhase.COPYING;
        return 1;
    }

    /** Copies rows of the serving engine's view, without a log position until all are there. */
    private int copy(long nowNanos) throws IOException {
        target.requireSpace();
        if (source.isEmpty() || !throttle.mayGo(nowNanos)) {
            return 0;
        }
        try {
            copied = readSome((bucket, key, value) -> {
                target.add(bucket, key, value);
                return true;
            }, nowNanos);
        } catch (EngineCorruptException damage) {
            // Damage in the serving engine stops the node, as for any other reader.
            node.fail(damage.getMessage());
            throw damage;
        } catch (EngineClosedException gone) {
            throw new EngineException("the serving engine went away", gone);
        }
        target.commitRows();
        if (source.get().rows.isAtEnd()) {
            beginVerification(source.get().view);
        }
        return 1;
    }

    /** Rows and bytes so far, after one step. */
    private Amount readSome(RowCursor.Sink sink, long nowNanos) {
        RowCursor rows = source.orElseThrow().rows;
        throttle.took(rows.shortStep(sink), nowNanos);
        return new Amount(rows.rows(), rows.bytes());
    }

    /** The copy is complete: its counts and digests must equal those of the original, and its rows must equal its own digests. */
    private void beginVerification(EngineView original) throws EngineException {
        target.finishCopy(original.applied());
        EngineView copy = target.session().view();
        try {
            SwapTarget.compare(original, copy);
        } catch (RuntimeException different) {
            copy.close();
            throw different;
        }
        closeSource();
        source = Optional.of(new Source(copy, RowCursor.ofFiles(copy)));
        phase = SwapPhase.VERIFYING;
    }

    private int verify(long nowNanos) throws IOException {
        target.requireSpace();
        if (!throttle.mayGo(nowNanos)) {
            return 0;
        }
        verified = readSome((_, _, _) -> true, nowNanos);
        if (source.orElseThrow().rows.isAtEnd()) {
            closeSource();
            phase = SwapPhase.CATCHING_UP;
        }
        return 1;
    }

    private void closeSource() {
        Optional<Source> open = source;
        source = Optional.empty();
        open.ifPresent(one -> one.view.close());
    }

    /** Commits to the new engine what was written to the serving one since the copy. When little is left, the engine's loop switches. */
    private int catchUp() throws IOException {
        target.requireSpace();
        target.catchUp(BYTES_A_STEP);
        if (target.spool().waitingBytes() == 0) {
            // Flushed now, so that the pause of the serving engine is short.
            target.session().flush();
            if (target.spool().waitingBytes() <= SMALL_GAP_BYTES) {
                phase = SwapPhase.SWITCHING;
                node.applyLoop().mustRun(() -> node.storage().swapSession(this));
            }
        }
        return 1;
    }

    /** Switches to the new engine. Called on the engine's thread, which commits nothing meanwhile. */
    @Override
    public Optional<EngineSession> run(SessionReplacement.ServingSession serving) throws EngineException {
        if (!decided.compareAndSet(false, true)) {
            return Optional.empty();
        }
        target.guard().ifPresent(guard -> guard.limit(EngineGuard.SHORT_TIMEOUT));
        try {
            while (target.catchUp(Long.MAX_VALUE) > 0) {
                LOG.debug("caught up");
            }
            target.session().flush();
            target.compare(serving.session());
            requireQuota(serving.session());
            EncryptedStore.requireFit(target.engine(), node.generations().keys());
            if (cancelled.isPresent()) {
                inbox.offer(() -> end(SwapPhase.CANCELLED, cancelled.get()));
                return Optional.empty();
            }
            replaceManifest(serving.session());
        } catch (ManifestUndecidedException unknown) {
            // Both stores are complete now, and the next start uses the one that MANIFEST names. So nothing more may be applied: it would be
            // in only one of them.
            inbox.offer(() -> {
                target.keep();
                over(SwapPhase.FAILED, unknown.getMessage());
            });
            throw new EngineException(unknown.getMessage(), unknown);
        } catch (IOException | RuntimeException failure) {
            inbox.offer(() -> fail(failure));
            return Optional.empty();
        }
        switched = true;
        old = Optional.of(serving);
        return Optional.of(target.session());
    }

    /**
     * The same rows have another size in each engine, which only the copy tells. While the alarm NOSPACE stops writes anyway, any swap goes through, so that a
     * member can go back to its engine, or adopt that of its cluster.
     */
    private void requireQuota(EngineSession serving) throws EngineException {
        long oldBytes = serving.size().uncompressed().inUseBytes();
        long newBytes = target.session().size().uncompressed().inUseBytes();
        if (newBytes >= node.quotaBytes() && newBytes > oldBytes && !node.machines().alarms().active(AlarmType.NOSPACE)) {
            throw new EngineException("the store would grow from " + Sizes.format(oldBytes) + " to " + Sizes.format(newBytes) + ", and the quota of "
                    + Sizes.format(node.quotaBytes()) + " would stop all writes; raise --quota-backend-bytes first");
        }
    }

    private void replaceManifest(EngineSession serving) throws IOException {
        if (target.guard().isEmpty()) {
            target.serve(Optional.empty());
            return;
        }
        EngineDirectory directory = node.generations().directory();
        try {
            // A store that is etcd's database file moves back to its folder, because the placeholder will replace it. A start moves it out again.
            serving.inUse(directory.folder(before).resolve("db"));
            target.serve(Optional.of(trial.begin(before)));
        } catch (IOException failure) {
            if (!(failure instanceof ManifestUndecidedException) && directory.etcdDatabase().isPresent()) {
                serving.inUse(directory.etcdDatabase().get());
            }
            throw failure;
        }
    }

    /** Only readers that already have a view still use the old session. Called on the apply loop. */
    @Override
    public void released() {
        inbox.offer(() -> {
            target.removeSpool();
            drainUntilNanos = node.host().nowNanos() + LONGEST_DRAIN_NANOS;
            phase = SwapPhase.SERVING;
            LOG.info("swap has switched from={} to={} generation={}", before.engine(), plan.engine(), target.manifest().generation());
        });
    }

    /** The serving engine left before the switch. */
    @Override
    public void dropped() {
        inbox.offer(this::engineLeft);
    }

    private void engineLeft() {
        if (!ended.isDone()) {
            end(SwapPhase.FAILED, "the serving engine went away");
        }
    }

    /** The new engine serves. Lets readers of the old one finish, and removes it unless a trial keeps it. */
    private int drain(long nowNanos) {
        SessionReplacement.ServingSession replaced = old.orElseThrow();
        if (replaced.openViews().getAsInt() > 0 && cancelled.isEmpty() && nowNanos - drainUntilNanos < 0) {
            return 0;
        }
        // This waits a limited time for short reads.
        node.generations().retire(before, replaced.session(), target.opened());
        end(SwapPhase.SERVING, "");
        return 1;
    }

    /** After the switch a failure with the old engine does not matter: the new one has all data. */
    private void fail(Exception failure) {
        end(switched ? SwapPhase.SERVING : cancelled.isPresent() ? SwapPhase.CANCELLED : SwapPhase.FAILED,
                failure.getMessage() == null ? failure.toString() : failure.getMessage());
    }

    private void end(SwapPhase last, String text) {
        target.guard().ifPresent(EngineGuard::cancel);
        try {
            closeSource();
        } catch (RuntimeException failure) {
            LOG.warn("cannot close the view of a swap", failure);
        }
        if (last != SwapPhase.SERVING) {
            node.applyLoop().mustRun(node.storage()::unspool);
            target.discard();
        }
        node.generations().lock().release();
        over(last, text);
    }

    private void over(SwapPhase last, String text) {
        long nowNanos = node.host().nowNanos();
        progress = progress(last, nowNanos, text);
        LOG.info("swap ended from={} to={} phase={} rows={} took-ms={} reason=\"{}\"", before.engine(), plan.engine(), last, copied.rows(),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - beganNanos), text);
        ended.complete(progress);
    }

    private void report(long nowNanos) {
        if (ended.isDone()) {
            return;
        }
        progress = progress(phase, nowNanos, "");
        if (nowNanos - loggedAtNanos >= LOG_NANOS) {
            loggedAtNanos = nowNanos;
            LOG.info("swap in progress to={} phase={} percent={} rows={} bytes={} waiting-bytes={}", plan.engine(), progress.phase(),
                    progress.percent(), copied.rows(), copied.bytes(), progress.spooled());
        }
    }

    private SwapProgress progress(SwapPhase now, long nowNanos, String text) {
        long spooled = now.isUnderWay() ? target.spool().waitingBytes() : 0;
        return new SwapProgress(before.engine(), plan.engine(), now, copied, verified, total, spooled, Duration.ofNanos(nowNanos - beganNanos), text);
    }

    /** Thread-safe. */
    SwapProgress progress() {
        return progress;
    }

    /** Completes with the last progress. */
    CompletableFuture<SwapProgress> ended() {
        return ended;
    }

    /** Cancels the swap; if it has already switched, readers of the old engine get no more time. Thread-safe. */
    void cancel(String why) {
        boolean first = cancelled.isEmpty();
        cancelled = Optional.of(why);
        target.guard().ifPresent(EngineGuard::cancel);
        if (first) {
            // Wakes the loop. Only once, so that repeated calls cannot fill the inbox.
            inbox.offer(() -> { });
        }
    }

    /** True once the new engine serves. */
    boolean hasSwitched() {
        return switched;
    }

    /** True while it needs this engine's bundle. */
    boolean uses(StorageEngine engine) {
        return !ended.isDone() && (target.engine() == engine || before.engine().equals(engine.id()));
    }
}
