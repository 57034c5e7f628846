package io.tenon.runtime.member.swap;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.swap.PreviousStore;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.ManifestUndecidedException;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.runtime.member.storage.StorePlace;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time after a swap to an added engine in which the member can return to its previous store (ADR 15). The member saves no Raft snapshot meanwhile, so
 * that store and the log are those of a member that crashed at the switch. Thread-safe.
 */
public final class EngineTrial {
    /** Counted from the switch or the last start. A clock that jumps, or a member that was down for days, must not end a trial. */
    public static final Duration MAX_DURATION = Duration.ofHours(24);
    /** A start reads all of it, and a revert applies it. */
    private static final long MAX_LOG_GROWTH_BYTES = 1L << 30;
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    /** Each attempt to end a trial reads the whole store. */
    private static final long RETRY_DELAY_NANOS = Duration.ofMinutes(5).toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(EngineTrial.class);

    private final NodeParts node;
    private final EngineGenerations generations;
    private final AtomicBoolean accepting = new AtomicBoolean();
    private volatile BooleanSupplier reopen = () -> false;
    private volatile BooleanSupplier isEnding = () -> false;
    private volatile long beganNanos;
    private volatile long checkedNanos;

    EngineTrial(NodeParts node) {
        this.node = node;
        generations = node.generations();
        beganNanos = node.host().nowNanos();
        checkedNanos = beganNanos;
    }

    /** Removes the advice of {@code StoreErrors} to replace or restore the member, which would discard a good store that exists beside the damaged one. */
    public static String withoutRecoveryAdvice(String message) {
        return message.replaceAll(": check the disk\\. .*? See docs/recovery\\.md", "");
    }

    /** @param action closes the serving store and opens it again, as an update of the engine does. It blocks, and returns true if it has done both */
    public void reopenWith(BooleanSupplier action) {
        reopen = action;
    }

    /** @param memberIsEnding true once the member stops. The engine may be the cause, so the previous store is kept then */
    public void keepWhen(BooleanSupplier memberIsEnding) {
        isEnding = memberIsEnding;
    }

    NodeParts node() {
        return node;
    }

    /** Returns the store to keep at a switch. A second added engine gets the trial of the first, whose own store has not proved itself. */
    Manifest.Previous begin(Manifest serving) throws IOException {
        beganNanos = node.host().nowNanos();
        return generations.previous().orElse(new Manifest.Previous(serving.withPrevious(Optional.empty()),
                logBytes() + Math.min(MAX_LOG_GROWTH_BYTES, DurableFiles.usableBytes(node.logFolder()) / 2)));
    }

    private long logBytes() {
        return Stream.ofNullable(node.logFolder().toFile().listFiles()).flatMap(Stream::of).mapToLong(File::length).sum();
    }

    /** Empty without a trial. Blocks on the disk. */
    public Optional<PreviousStore> status() {
        return generations.previous().map(kept -> new PreviousStore(kept.store().engine(), generations.directory().folder(kept.store()),
                Duration.ofNanos(Math.max(0, MAX_DURATION.toNanos() - (node.host().nowNanos() - beganNanos))), Math.max(0, kept.maxLogBytes() - logBytes())));
    }

    /** Ends the trial at its limits. Called on the apply loop. */
    public void tick(long nowNanos) {
        if (generations.previous().isPresent() && nowNanos - checkedNanos >= CHECK_INTERVAL_NANOS) {
            checkedNanos = nowNanos;
            node.host().runBlocking("engine-trial", () -> status().filter(now -> now.timeLeft().isZero() || now.logBytesLeft() == 0)
                    .ifPresent(_ -> acceptAtLimit()));
        }
    }

    private void acceptAtLimit() {
        checkedNanos = node.host().nowNanos() + RETRY_DELAY_NANOS;
        accept(refusal -> refusal.ifPresent(reason -> LOG.error(
                "the trial has reached its limit, and the log keeps growing reason=\"{}\" hint=\"if this lasts, run storage revert\"", reason)));
    }

    /**
     * Removes the previous store, once the new engine has reopened its store with all writes, and has returned all its rows intact.
     *
     * @param onDone gets the reason if the store stays, on any thread
     */
    public void accept(Consumer<Optional<String>> onDone) {
        Optional<String> busy = Optional.of("the storage engine is busy, away or has failed; see the log, and try again later");
        // This keeps repeated attempts from filling the queue of an engine that hangs.
        if (!accepting.compareAndSet(false, true)) {
            onDone.accept(busy);
            return;
        }
        Runnable refuse = () -> {
            accepting.set(false);
            onDone.accept(busy);
        };
        withView(refuse, first -> {
            try {
                Manifest reopened = checkAndReopen(first);
                withView(refuse, view -> onDone.accept(checkAndRemove(view, reopened)));
            } catch (IOException | SwapRefusedException | RuntimeException | LinkageError failure) {
                accepting.set(false);
                onDone.accept(refusal(failure));
            }
        });
    }

    /** Reopening disturbs clients, so it is not tried with an engine that already hangs or returns wrong rows. */
    private Manifest checkAndReopen(EngineView view) throws IOException, SwapRefusedException {
        try (view) {
            RowCursor.checkAll(view);
        }
        lock();
        try {
            if (generations.previous().isEmpty() || !reopen.getAsBoolean()) {
                throw new IOException("the engine's store was not reopened; see the log");
            }
            return generations.directory().manifest().orElseThrow();
        } finally {
            generations.lock().release();
        }
    }

    private static Optional<String> refusal(Throwable failure) {
        return Optional.of(withoutRecoveryAdvice("the previous store stays: " + failure.getMessage()));
    }

    private void withView(Runnable refuse, Consumer<EngineView> work) {
        node.applyLoop().mustRun(() -> {
            if (node.storage().takesCalls()) {
                node.storage().flush(node.applyLoop().applied(), node.host().nowNanos(), _ -> { });
                node.storage().viewAt(node.applyLoop().applied(), node.host().nowNanos(),
                        new StorageCoordinator.Outcome<>(view -> node.host().runBlocking("engine-trial", () -> work.accept(view)), refuse));
            } else {
                refuse.run();
            }
        });
    }

    private Optional<String> checkAndRemove(EngineView view, Manifest checked) {
        try (view) {
            RowCursor.checkAll(view);
            lock();
            try {
                if (isEnding.getAsBoolean()) {
                    throw new IOException("the member is stopping");
                }
                Manifest now = generations.directory().manifest().filter(checked::equals)
                        .orElseThrow(() -> new IOException("the store was replaced meanwhile")).withPrevious(Optional.empty());
                generations.directory().replaceManifest(now);
                generations.removePrevious();
                return Optional.empty();
            } finally {
                generations.lock().release();
            }
        } catch (EngineCorruptException lostAtReopening) {
            node.damage().recordAndStop(StorePlace.FIRST, lostAtReopening);
            return refusal(lostAtReopening);
        } catch (IOException | SwapRefusedException | RuntimeException | LinkageError failure) {
            return refusal(failure);
        } finally {
            accepting.set(false);
        }
    }

    private void lock() throws SwapRefusedException {
        if (!generations.lock().take()) {
            throw new SwapRefusedException("a swap or a revert is under way, or a snapshot from the leader is being received; try again later. "
                    + "If the engine hangs, stop the member and run \"tenon util revert\"");
        }
    }

    /**
     * Makes the next start use the previous store. The caller then has to stop the member: the lock stays taken, and no snapshot is saved any more.
     *
     * @param engine of the previous store
     */
    public void revert(StorageEngine engine) throws SwapRefusedException {
        lock();
        try {
            generations.revert(engine, node.log().recovery().snapshot().index());
        } catch (ManifestUndecidedException unknown) {
            node.fail(unknown.getMessage());
            throw new SwapRefusedException(unknown.getMessage());
        } catch (IOException | RuntimeException failure) {
            generations.lock().release();
            throw new SwapRefusedException(withoutRecoveryAdvice("nothing was changed: " + failure.getMessage()));
        }
    }
}
