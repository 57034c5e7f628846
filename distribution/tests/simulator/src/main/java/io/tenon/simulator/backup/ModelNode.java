package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.MILLISECOND;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.storage.ChangeBuffer;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.simulator.disk.CrashableEngine;
import io.tenon.simulator.member.SimulatedHost;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The part of a member's process below the backup. It applies the entries of a {@link TrueHistory} as the apply loop does, through the kernel's
 * {@link StorageCoordinator} and {@link ChangeBuffer} to an engine that forgets.
 */
final class ModelNode implements ChangeFeed {
    private static final StorageCoordinator.BatchLimits LIMITS = new StorageCoordinator.BatchLimits(500 * MILLISECOND, 10_000, 16 << 20, 256 << 20);
    private static final Path STORE = Path.of("/data/store");
    private static final EngineOptions OPTIONS = new EngineOptions(0, true);

    private final TrueHistory history;
    private final CrashableEngine engine;
    private final SimulatedHost host;
    private final ChangeBuffer changes;
    private final StorageCoordinator storage;
    private LogMark applied;
    private boolean isSealPlanned;

    /** Opens the store. A member without one begins with the first state of the history. */
    ModelNode(TrueHistory history, CrashableEngine engine, SimulatedHost host, ChangeBuffer changes) throws IOException {
        this.history = history;
        this.engine = engine;
        this.host = host;
        this.changes = changes;
        storage = new StorageCoordinator(host, LIMITS, work -> host.after(0, work), changes);
        EngineSession session = engine.open(STORE, OPTIONS);
        attach(session.applied().index() == 0 ? filled(session, TrueHistory.FIRST_INDEX) : session);
    }

    private EngineSession filled(EngineSession empty, long index) throws IOException {
        empty.commit(history.rowsAt(index).batch(), history.entry(index).mark());
        empty.flush();
        return empty;
    }

    private void attach(EngineSession session) {
        applied = session.applied();
        storage.attach(session);
        storage.beginChanges(applied, this::revision, host.nowNanos());
    }

    long appliedIndex() {
        return applied.index();
    }

    long revision() {
        return history.entry(applied.index()).state().revision();
    }

    void applyUpTo(long index) {
        storage.sealIfDue(applied, host.nowNanos());
        while (applied.index() < index) {
            TrueHistory.Committed entry = history.entry(applied.index() + 1);
            for (Row row : entry.rows()) {
                row.value().ifPresentOrElse(value -> storage.put(row.bucket(), row.key(), value), () -> storage.delete(row.bucket(), row.key()));
            }
            applied = entry.mark();
            changes.applied(applied, history.data(entry));
        }
        tick();
    }

    private void tick() {
        changes.tick(host.nowNanos());
        storage.sealIfDue(applied, host.nowNanos());
        storage.rowsPublished();
        if (!isSealPlanned && storage.sealAtNanos() != Long.MAX_VALUE) {
            isSealPlanned = true;
            host.after(LIMITS.batchNanos(), () -> {
                isSealPlanned = false;
                tick();
            });
        }
    }

    /** Makes the applied entries durable, as the member does for a snapshot of its log. */
    void flush() {
        storage.flush(applied, host.nowNanos(), _ -> { });
    }

    /** Replaces the store by the leader's. */
    void installSnapshot(long index) {
        try {
            storage.detach().orElseThrow().close();
            storage.dropUnsaved();
            engine.remove(STORE);
            attach(filled(engine.open(STORE, OPTIONS), index));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public Optional<Backlog> backlog() {
        return changes.backlog();
    }

    @Override
    public Optional<Position> position(long index) {
        return changes.position(index);
    }

    @Override
    public Optional<List<Entry>> read(long afterIndex, long maxBytes) {
        return changes.read(afterIndex, maxBytes);
    }

    @Override
    public OptionalInt checksum(long index) {
        return changes.checksum(index);
    }

    @Override
    public void release(long index) {
        changes.release(index);
    }

    @Override
    public Optional<StoreView> takeOrigin() {
        return changes.takeOrigin();
    }

    @Override
    public void view(Reply<StoreView> reply) {
        Position position = changes.lastChange();
        long nowMillis = changes.nowMillis();
        storage.viewAt(applied, host.nowNanos(), new StorageCoordinator.Outcome<>(view -> reply.accept(new StoreView(position, nowMillis, view)),
                () -> reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, "the storage engine is being replaced"))));
    }
}
