package io.tenon.runtime.member.seat;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.loop.WaitStrategy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs tasks on the apply loop and waits until they are done. Used by the lifecycle thread, never by a loop. */
record ApplyLoopCalls(NodeParts parts, WaitStrategy waits) {
    private static final Duration LONGEST = Duration.ofSeconds(600);
    /** Enough to read 100 GB from a disk with 5 MB a second. */
    private static final Duration WHOLE_STORE_TIMEOUT = Duration.ofHours(6);

    void run(Runnable work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        parts.applyLoop().mustRun(() -> complete(done, work));
        await(done, "the apply loop");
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
        CompletableFuture<Void> done = new CompletableFuture<>();
        parts.applyLoop().mustRun(() -> parts.storage().whenEntryComplete(() -> parts.snapshots().whenIdle(() -> complete(done, work))));
        await(done, "the apply loop or the installation of a snapshot");
    }

    /** True when an engine is in use. A snapshot that is being installed replaces engine and state itself, so its end is awaited first. */
    boolean hasEngine() {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        parts.applyLoop().mustRun(() -> parts.snapshots().whenIdle(() -> idle.complete(null)));
        await(idle, "the installation of a snapshot");
        return ask(parts.storage()::attached);
    }

    /** Installs the snapshot that was received from a leader if the log names it. False if a bundle that it needs is missing. */
    boolean settle(Snapshot logged) {
        CompletableFuture<Boolean> settled = new CompletableFuture<>();
        parts.applyLoop().mustRun(() -> parts.snapshots().settle(logged, settled::complete));
        return await(settled, "the installation of a snapshot");
    }

    /** Makes all applied entries durable in the engine. */
    void saveAll() {
        CompletableFuture<LogMark> durable = new CompletableFuture<>();
        run(() -> parts.storage().flush(parts.applyLoop().applied(), parts.host().nowNanos(), durable::complete));
        await(durable, "the engine's flush");
    }

    private <T> T await(CompletableFuture<T> answer, String from) {
        return waits.await(answer, LONGEST, from);
    }

    private static void complete(CompletableFuture<Void> done, Runnable work) {
        try {
            work.run();
            done.complete(null);
        } catch (RuntimeException | LinkageError failure) {
            done.completeExceptionally(failure);
        }
    }
}
