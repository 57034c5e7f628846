package io.tenon.mvcc.check;

import io.tenon.api.Reply;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreCheck.Phase;
import io.tenon.api.maintenance.StoreScans;
import io.tenon.spi.storage.EngineClosedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One check of the store: reads a scan at a limited rate, on a thread that may block. Any thread may call the methods that are not those of a loop. */
final class StoreCheckLoop implements Loop {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCheckLoop.class);
    private static final String GONE = "the storage engine went away";
    /** How soon a slow check notices a cancellation, or an engine that waits for its view in order to close. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final LoopHost host;
    private final long bytesPerSecond;
    private final BooleanSupplier hasEngine;
    private final long beganNanos;
    private final CompletableFuture<LoopHandle> handle = new CompletableFuture<>();
    /** The engine gives its view only after earlier writes, so this may complete after the end of the check. */
    private final CompletableFuture<StoreScans.Scan> scan = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private long readAtNanos;
    private long steppedAtNanos;
    private volatile StoreCheck progress;
    private volatile Optional<String> cancelled = Optional.empty();

    StoreCheckLoop(LoopHost host, String engine, long bytesPerSecond, BooleanSupplier hasEngine) {
        this.host = host;
        this.bytesPerSecond = bytesPerSecond;
        this.hasEngine = hasEngine;
        beganNanos = host.nowNanos();
        readAtNanos = beganNanos;
        steppedAtNanos = beganNanos;
        progress = new StoreCheck(engine, Phase.READING, LogMark.ZERO, 0, 0, 0, Optional.empty(), Duration.ZERO, "");
    }

    void start(StoreScans scans) {
        LoopHandle attached = host.attach(LoopRole.SWAP, "verify", this);
        handle.complete(attached);
        LOG.info("store check begins engine={}", progress.engine());
        scans.open(Reply.of(opened -> {
            if (!scan.complete(opened)) {
                opened.close();
            }
            attached.wake();
        }, refusal -> scan.completeExceptionally(refusal.asException())));
    }

    StoreCheck progress() {
        return progress;
    }

    boolean isOver() {
        return progress.phase() != Phase.READING;
    }

    void cancel(String why) {
        cancelled = Optional.of(cancelled.orElse(why));
    }

    boolean isCancelled() {
        return cancelled.isPresent();
    }

    /** False if the check still runs after this time. */
    boolean awaitEnd(long timeout, TimeUnit unit) throws InterruptedException {
        return ended.await(timeout, unit);
    }

    @Override
    public long wakeAtNanos() {
        return isOver() ? NEVER : Loop.earlier(steppedAtNanos + POLL_NANOS, scan.isDone() ? readAtNanos : NEVER);
    }

    @Override
    public int step(long nowNanos) {
        steppedAtNanos = nowNanos;
        if (isOver()) {
            return 0;
        }
        if (cancelled.isPresent()) {
            end(interrupted(Phase.CANCELLED, cancelled.get()));
        } else if (scan.isCompletedExceptionally()) {
            end(interrupted(Phase.FAILED, scan.exceptionNow().getMessage()));
        } else if (!hasEngine.getAsBoolean()) {
            end(interrupted(Phase.FAILED, GONE));
        } else if (scan.isDone() && nowNanos - readAtNanos >= 0) {
            StoreCheck next = read(scan.resultNow());
            readAtNanos = nowNanos + (long) ((double) (next.bytes() - progress.bytes()) / bytesPerSecond * TimeUnit.SECONDS.toNanos(1));
            if (next.phase() == Phase.READING) {
                progress = next;
            } else {
                end(next);
            }
        } else {
            return 0;
        }
        return 1;
    }

    private StoreCheck read(StoreScans.Scan rows) {
        try {
            return rows.read();
        } catch (EngineClosedException gone) {
            return interrupted(Phase.FAILED, GONE);
        } catch (RuntimeException failure) {
            // Catches every error of the engine: only the check fails; the node continues.
            LOG.error("store check failed engine={}", progress.engine(), failure);
            return interrupted(Phase.FAILED, failure.toString());
        }
    }

    private StoreCheck interrupted(Phase phase, String why) {
        return new StoreCheck(progress.engine(), phase, progress.at(), progress.rows(), progress.total(), progress.bytes(), Optional.empty(),
                Duration.ofNanos(host.nowNanos() - beganNanos), why);
    }

    private void end(StoreCheck result) {
        // A scan that arrives after this is closed by its reply.
        scan.cancel(false);
        if (!scan.isCompletedExceptionally()) {
            scan.resultNow().close();
        }
        if (result.phase() == Phase.DAMAGED) {
            LOG.error("store check found damage engine={} reason=\"{}\"", result.engine(), result.text());
        }
        LOG.info("store check ended engine={} phase={} applied-index={} rows={} took-ms={} reason=\"{}\"", result.engine(), result.phase(), result.at().index(),
                result.rows(), result.elapsed().toMillis(), result.text());
        progress = result;
        host.runBlocking("verify-end", () -> handle.join().close());
        ended.countDown();
    }
}
