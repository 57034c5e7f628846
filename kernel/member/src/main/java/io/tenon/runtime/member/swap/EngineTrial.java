package io.tenon.runtime.member.swap;

import io.tenon.api.swap.PreviousStore;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.ManifestUndecidedException;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.DiskSpace;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time after a swap to an added engine in which the member can return to its previous store (ADR 88). The member saves no Raft snapshot meanwhile, so
 * that store and the log are those of a member that crashed at the switch. Thread-safe.
 */
public final class EngineTrial {
    /** Counted from the switch or the last start. A clock that jumps, or a member that was down for days, must not end a trial. */
    public static final Duration MAX_DURATION = Duration.ofHours(24);
    /** A start reads all of it, and a revert applies it. */
    private static final long MAX_LOG_GROWTH_BYTES = 1L << 30;
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    /** Each attempt to end a trial copies and reads the whole store. */
    private static final long RETRY_DELAY_NANOS = Duration.ofMinutes(5).toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(EngineTrial.class);

    private final NodeParts node;
    private final EngineGenerations generations;
    private final AtomicBoolean accepting = new AtomicBoolean();
    /** The folder for the last copy of the engine's files. It is named like an unfinished generation, so a start after a crash removes it. */
    private volatile Optional<Manifest> scratch = Optional.empty();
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

    NodeParts node() {
        return node;
    }

    /** Returns the store to keep at a switch. A second added engine gets the trial of the first, whose own store has not proved itself. */
    Manifest.Previous begin(Manifest serving) throws IOException {
        beganNanos = node.host().nowNanos();
        return generations.previous().orElse(new Manifest.Previous(serving.withPrevious(Optional.empty()),
                logBytes() + Math.min(MAX_LOG_GROWTH_BYTES, DiskSpace.of(node.logFolder()).usableBytes() / 2)));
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
     * Removes the previous store, once the new engine has flushed all writes and has returned all its rows intact, also from a copy of its files. The
     * serving session stays open, so the member goes on serving whatever the files contain. An engine that hangs keeps its trial.
     *
     * @param onDone gets the reason if the store stays, on any thread
     */
    public void accept(Consumer<Optional<String>> onDone) {
        Runnable refuse = () -> onDone.accept(Optional.of("the storage engine is busy or away; try again later"));
        node.applyLoop().mustRun(() -> {
            // The second condition keeps repeated attempts from filling the queue of an engine that hangs.
            if (!node.storage().takesCalls() || !accepting.compareAndSet(false, true)) {
                refuse.run();
                return;
            }
            node.storage().flush(node.applyLoop().applied(), node.host().nowNanos(), _ -> { });
            node.storage().viewAt(node.applyLoop().applied(), node.host().nowNanos(), new StorageCoordinator.Outcome<>(
                    view -> copyAndCheck(view, onDone), () -> {
                        accepting.set(false);
                        refuse.run();
                    }));
        });
    }

    /** Called on the engine's loop, which waits only for the copy. */
    private void copyAndCheck(EngineView view, Consumer<Optional<String>> onDone) {
        try {
            Manifest serving = generations.directory().manifest().orElseThrow();
            scratch = Optional.of(new Manifest("trial-copy", 0, serving.generation() + 1));
            Path folder = generations.directory().folder(scratch.orElseThrow());
            generations.directory().create(folder);
            copy(generations.directory().folder(serving), folder.resolve("store"));
            if (generations.present().keepsEtcdDatabase()) {
                copy(generations.directory().etcdDatabase().orElseThrow(), folder.resolve("db"));
            }
            node.host().runBlocking("engine-trial", () -> onDone.accept(checkAndRemove(view, serving, folder)));
        } catch (IOException | RuntimeException failure) {
            view.close();
            scratch.ifPresent(copy -> generations.discard(copy, Optional.empty()));
            accepting.set(false);
            onDone.accept(Optional.of("the previous store stays: cannot copy the engine's files: " + failure.getMessage()));
        }
    }

    private void copy(Path from, Path to) throws IOException {
        EngineProbe.copy(from, to, generations.directory().freeBytes() - SwapTarget.RESERVE_BYTES);
        if (Files.notExists(to)) {
            throw new IOException("the disk has no space for a copy of " + from + ", or the engine has removed a file meanwhile");
        }
    }

    private Optional<String> checkAndRemove(EngineView view, Manifest checked, Path folder) {
        try (view) {
            RowCursor.checkAll(view);
            try (EngineSession copy = generations.openCopy(folder.resolve("store"), folder.resolve("db")); EngineView stored = copy.view()) {
                SwapTarget.compare(view, stored);
                RowCursor.checkAll(stored);
            } catch (IOException | RuntimeException lost) {
                throw new IOException("a copy of the engine's files fails its check, so run 'storage revert' if this repeats: " + lost.getMessage(), lost);
            }
            lock();
            try {
                Manifest now = generations.directory().manifest().filter(checked::equals)
                        .orElseThrow(() -> new IOException("the store was replaced meanwhile")).withPrevious(Optional.empty());
                generations.directory().replaceManifest(now);
                generations.removePrevious();
                return Optional.empty();
            } finally {
                generations.lock().release();
            }
        } catch (IOException | SwapRefusedException | RuntimeException | LinkageError failure) {
            return Optional.of(withoutRecoveryAdvice("the previous store stays: " + failure.getMessage()));
        } finally {
            scratch.ifPresent(copy -> generations.discard(copy, Optional.empty()));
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
