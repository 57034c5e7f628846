package io.tenon.runtime.member.seat;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.loop.WaitStrategy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs tasks on the apply loop and waits until they are done. Used by the lifecycle thread, never by a loop. */
record ApplyLoopCalls(NodeParts parts, WaitStrategy waits) {
    private static final Duration LONGEST = Duration.ofSeconds(600);
    /** Enough to read 100 GB from a disk with 5 MB a second. */
    private static final Duration WHOLE_STORE_TIMEOUT = Duration.ofHours(6);

    void run(Runnable work) {
        await("the apply loop", done -> complete(done, work));
    }

    <T> T ask(Supplier<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        run(() -> answer.complete(question.get()));
        return answer.join();
    }

    /** For work that reads the whole store: loops that share a thread with the apply loop continue meanwhile. */
    void runLong(Runnable work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        parts.applyLoop().mustRun(() -> parts.applyLoop().lend("restore", () -> complete(done, work)));
        waits.await(done, WHOLE_STORE_TIMEOUT, "the apply loop");
    }

    /**
     * Waits until the last entry has all its rows and no snapshot is being installed, and runs work in the same turn of the loop, because
     * either could begin again before another turn.
     */
    void runAtRest(Runnable work) {
        await("the apply loop or the installation of a snapshot",
                done -> parts.storage().whenEntryComplete(() -> parts.snapshots().whenIdle(() -> complete(done, work))));
    }

    /** True when an engine is in use. A snapshot that is being installed replaces engine and state itself, so its end is awaited first. */
    boolean hasEngine() {
        await("the installation of a snapshot", idle -> parts.snapshots().whenIdle(() -> idle.complete(null)));
        return ask(parts.storage()::attached);
    }

    /** Installs the snapshot that was received from a leader if the log names it. False if a bundle that it needs is missing. */
    boolean settle(Snapshot logged) {
        return this.<Boolean>await("the installation of a snapshot", settled -> parts.snapshots().settle(logged, settled::complete));
    }

    /** Makes all applied entries durable in the engine. */
    LogMark saveAll() {
        CompletableFuture<LogMark> durable = new CompletableFuture<>();
        run(() -> parts.storage().flush(parts.applyLoop().applied(), parts.host().nowNanos(), durable::complete));
        return waits.await(durable, LONGEST, "the engine's flush");
    }

    /** Starts work on the apply loop, and waits until it completes the future. */
    private <T> T await(String from, Consumer<CompletableFuture<T>> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        parts.applyLoop().mustRun(() -> work.accept(answer));
        return waits.await(answer, LONGEST, from);
    }

    private static void complete(CompletableFuture<?> done, Runnable work) {
        try {
            work.run();
            done.complete(null);
        } catch (RuntimeException | LinkageError failure) {
            done.completeExceptionally(failure);
        }
    }
}
