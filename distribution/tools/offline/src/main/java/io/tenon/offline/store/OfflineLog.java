package io.tenon.offline.store;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.loop.LoopThreads;
import io.tenon.runtime.member.loop.ThreadPlan;
import io.tenon.spi.log.InspectedLog;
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

/** A member's log while no node runs. It is locked, so no node can start meanwhile, and it stays unchanged until it is written. One thread. */
public final class OfflineLog implements AutoCloseable {
    private static final long MAX_READ_BYTES = 4L << 20;

    private final InspectedLog inspected;
    private final LoopThreads threads;
    private final CompletableFuture<Void> failure;
    private Optional<LogSession> session = Optional.empty();

    private OfflineLog(InspectedLog inspected, LoopThreads threads, CompletableFuture<Void> failure) {
        this.inspected = inspected;
        this.threads = threads;
        this.failure = failure;
    }

    /** Opens or creates a log. */
    private interface Opening {
        InspectedLog with(LoopThreads threads) throws IOException;
    }

    /** Makes a log. */
    public static OfflineLog create(LogLocation location, LogBeginning beginning) throws IOException {
        return of(threads -> InspectedLog.of(new WalStore().create(location, beginning, threads)));
    }

    /** Reads and checks the existing log. */
    public static OfflineLog open(LogLocation location) throws IOException {
        return of(threads -> new WalStore().inspect(location, threads));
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

    /** The log as it was found; for use before it is written. */
    public InspectedLog inspected() {
        return inspected;
    }

    /** Takes one entry after the other. */
    @FunctionalInterface
    public interface EntryVisitor {
        void visit(Entry entry) throws IOException;
    }

    /** Passes the entries after an index; for use before the log is written. */
    public void forEachAfter(long index, EntryVisitor visitor) throws IOException {
        if (index < inspected.recovery().snapshot().index()) {
            throw new IOException("the store ends at entry " + index + ", and the log begins after entry " + inspected.recovery().snapshot().index()
                    + "; run \"tenon util recover\" (docs/recovery.md)");
        }
        long next = index + 1;
        while (next <= inspected.recovery().lastIndex()) {
            for (Entry entry : inspected.read(next, inspected.recovery().lastIndex() + 1, MAX_READ_BYTES)) {
                visitor.visit(entry);
                next++;
            }
        }
    }

    /** The first call cuts a torn end, as a start does. */
    private LogSession session() throws IOException {
        if (session.isEmpty()) {
            session = Optional.of(inspected.open());
        }
        return session.get();
    }

    /** Repairs the log as a start does. That writes the snapshot file which etcd 3.8 leaves out, and which a store before 3.7 needs. */
    public void repair() throws IOException {
        session();
    }

    /** Durable on return. */
    public void save(Snapshot snapshot) throws IOException {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        session().saveSnapshot(snapshot, () -> saved.complete(null));
        await(saved);
    }

    /** Durable on return. */
    public void append(List<Entry> entries, HardState state) throws IOException {
        CompletableFuture<Void> written = new CompletableFuture<>();
        if (!session().append(new LogAppend(entries, Optional.of(state), true, () -> written.complete(null)))) {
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
        session.ifPresent(LogSession::close);
        inspected.close();
        threads.close();
    }
}
