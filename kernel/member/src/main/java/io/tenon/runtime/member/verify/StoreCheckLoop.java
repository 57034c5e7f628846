package io.tenon.runtime.member.verify;

import io.tenon.api.RefusedException;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreCheck.Phase;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.runtime.member.storage.Throttle;
import io.tenon.spi.state.RowComparison;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of {@code storage verify}. The engine's view and the keyspace's index are taken at the same log position, so they must match exactly, whatever is
 * applied meanwhile. Every row is read from the disk, which verifies its checksum; each bucket must have its recorded count and digest; and the index must have
 * exactly the rows of the keyspace.
 *
 * <p>A loop on the thread of {@link ContinuousCheck}, which may block. Any thread may call the methods that are not those of a loop.
 */
final class StoreCheckLoop implements Loop {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCheckLoop.class);
    private static final String GONE = "the storage engine went away";
    private static final String AWAY = "the engine or a state machine is away; tenon:diag tells more";
    /** How soon a slow check notices a cancellation, or an engine that waits for its view in order to close. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final NodeParts node;
    private final Throttle throttle;
    private final long beganNanos;
    private final CompletableFuture<LoopHandle> handle = new CompletableFuture<>();
    /** Empty if there is no store to read. The engine gives its view only after earlier writes, which may be after the end of the check. */
    private final CompletableFuture<Optional<Scan>> scan = new CompletableFuture<>();
    private long steppedAtNanos;
    private volatile StoreCheck progress;
    private volatile boolean cancelled;

    private record Scan(EngineView view, RowCursor cursor, Optional<RowComparison> comparison) {
        void close() {
            view.close();
            comparison.ifPresent(RowComparison::close);
        }
    }

    StoreCheckLoop(NodeParts node, long bytesPerSecond) {
        this.node = node;
        beganNanos = node.host().nowNanos();
        steppedAtNanos = beganNanos;
        throttle = new Throttle(bytesPerSecond, beganNanos);
        progress = new StoreCheck(node.generations().engineId(), Phase.READING, LogMark.ZERO, 0, 0, 0, Optional.empty(), Duration.ZERO, "");
    }

    void start() {
        handle.complete(node.host().attach(LoopRole.SWAP, "verify", this));
        LOG.info("store check begins engine={}", progress.engine());
        node.applyLoop().mustRun(() -> node.storage().whenEntryComplete(this::openScan));
    }

    /** Called on the apply loop, between entries. */
    private void openScan() {
        if (!node.storage().attached() || !node.machines().complete()) {
            scan.complete(Optional.empty());
            return;
        }
        Optional<RowComparison> comparison = node.machines().keyspace().comparison();
        node.storage().viewAt(node.applyLoop().applied(), node.host().nowNanos(), new StorageCoordinator.Outcome<>(view -> {
            Scan opened = new Scan(view, RowCursor.ofFiles(view), comparison);
            if (!scan.complete(Optional.of(opened))) {
                opened.close();
            }
            handle.join().wake();
        }, () -> {
            comparison.ifPresent(RowComparison::close);
            scan.complete(Optional.empty());
        }));
    }

    StoreCheck progress() {
        return progress;
    }

    boolean isOver() {
        return progress.phase() != Phase.READING;
    }

    void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }

    @Override
    public long wakeAtNanos() {
        return isOver() ? NEVER : Loop.earlier(steppedAtNanos + POLL_NANOS, scan.isDone() ? throttle.nextAtNanos() : NEVER);
    }

    @Override
    public int step(long nowNanos) {
        steppedAtNanos = nowNanos;
        if (isOver()) {
            return 0;
        }
        StoreCheck next;
        if (cancelled) {
            next = interrupted(Phase.CANCELLED, "cancelled");
        } else if (!node.storage().attached()) {
            next = interrupted(Phase.FAILED, GONE);
        } else if (scan.isDone() && throttle.mayGo(nowNanos)) {
            next = scan.resultNow().map(this::readOrFail).orElseGet(() -> interrupted(Phase.FAILED, AWAY));
            throttle.took(next.bytes() - progress.bytes(), nowNanos);
        } else {
            return 0;
        }
        if (next.phase() != Phase.READING) {
            end(next);
        }
        progress = next;
        return 1;
    }

    private StoreCheck readOrFail(Scan from) {
        try {
            return read(from);
        } catch (EngineClosedException gone) {
            return interrupted(Phase.FAILED, GONE);
        } catch (RefusedException refused) {
            return interrupted(Phase.FAILED, refused.refusal().text());
        } catch (RuntimeException failure) {
            // Catches every error of the engine: only the check fails; the node continues.
            LOG.error("store check failed engine={}", progress.engine(), failure);
            return interrupted(Phase.FAILED, failure.toString());
        }
    }

    /** Reads and checks the next rows, about a MiB at most. */
    private StoreCheck read(Scan from) {
        // Stays 0 if the recorded counts are damaged.
        long total = 0;
        try {
            total = RowCursor.count(from.view);
            from.cursor.shortStep((bucket, key, value) -> {
                if (bucket == Bucket.KEY) {
                    from.comparison.ifPresent(known -> known.row(key, value));
                }
                return true;
            });
            boolean isAtEnd = from.cursor.isAtEnd();
            return new StoreCheck(progress.engine(), isAtEnd ? Phase.SOUND : Phase.READING, from.view.applied(), from.cursor.rows(), total, from.cursor.bytes(),
                    from.comparison.filter(_ -> isAtEnd).map(RowComparison::end), elapsed(), "");
        } catch (EngineCorruptException damage) {
            LOG.error("store check found damage engine={} reason=\"{}\"", progress.engine(), damage.getMessage());
            node.damage().record(from.cursor.place());
            return new StoreCheck(progress.engine(), Phase.DAMAGED, from.view.applied(), from.cursor.rows(), total, from.cursor.bytes(), Optional.empty(),
                    elapsed(), damage.getMessage());
        }
    }

    private StoreCheck interrupted(Phase phase, String why) {
        return new StoreCheck(progress.engine(), phase, progress.at(), progress.rows(), progress.total(), progress.bytes(), Optional.empty(), elapsed(), why);
    }

    private Duration elapsed() {
        return Duration.ofNanos(node.host().nowNanos() - beganNanos);
    }

    private void end(StoreCheck result) {
        // A view that arrives after this is closed at once.
        if (!scan.complete(Optional.empty())) {
            scan.resultNow().ifPresent(Scan::close);
            // The service keeps this check for its result. The scan would keep a frozen index in memory, and the classes of bundles after their update.
            scan.obtrudeValue(Optional.empty());
        }
        LOG.info("store check ended engine={} phase={} applied-index={} rows={} took-ms={} reason=\"{}\"", result.engine(), result.phase(), result.at().index(),
                result.rows(), result.elapsed().toMillis(), result.text());
        node.host().runBlocking("verify-end", () -> handle.join().close());
    }
}
