package io.tenon.offline;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.loop.LoopThreads;
import io.tenon.runtime.member.loop.ThreadPlan;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.wal.WalStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** A member's log while no node runs. It is locked, so no node can start meanwhile. One thread. */
final class OfflineLog implements AutoCloseable {
    private final LogSession session;
    private final LoopThreads threads;
    private final CompletableFuture<Void> failure;

    private OfflineLog(LogSession session, LoopThreads threads, CompletableFuture<Void> failure) {
        this.session = session;
        this.threads = threads;
        this.failure = failure;
    }

    /** Opens or creates a log. */
    private interface Opening {
        LogSession with(LoopThreads threads) throws IOException;
    }

    /** Makes a log. */
    static OfflineLog create(LogLocation location, LogBeginning beginning) throws IOException {
        return of(threads -> new WalStore().create(location, beginning, threads));
    }

    /** Opens the existing log as a start does: a torn end is repaired. */
    static OfflineLog open(LogLocation location) throws IOException {
        return of(threads -> new WalStore().open(location, threads));
    }

    private static OfflineLog of(Opening opening) throws IOException {
        CompletableFuture<Void> failure = new CompletableFuture<>();
        LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, (loop, cause) -> failure.completeExceptionally(cause));
        try {
            return new OfflineLog(opening.with(threads), threads, failure);
        } catch (IOException | RuntimeException | Error failed) {
            threads.close();
            throw failed;
        }
    }

    LogSession session() {
        return session;
    }

    /** Durable on return. */
    void save(Snapshot snapshot) throws IOException {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        session.saveSnapshot(snapshot, () -> saved.complete(null));
        await(saved);
    }

    /** Durable on return. */
    void append(List<Entry> entries, HardState state) throws IOException {
        CompletableFuture<Void> written = new CompletableFuture<>();
        if (!session.append(new LogAppend(entries, Optional.of(state), true, () -> written.complete(null)))) {
            throw new IOException("the log takes no more entries");
        }
        await(written);
    }

    private void await(CompletableFuture<Void> durable) throws IOException {
        try {
            CompletableFuture.anyOf(durable, failure).get();
        } catch (ExecutionException failed) {
            throw new IOException("the log cannot be written: " + failed.getCause().getMessage(), failed);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the log was written", stop);
        }
    }

    @Override
    public void close() {
        session.close();
        threads.close();
    }
}
