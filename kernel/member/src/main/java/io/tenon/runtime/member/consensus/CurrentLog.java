package io.tenon.runtime.member.consensus;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogSession;
import java.util.List;
import java.util.Optional;

/**
 * The log of a running node for all users but consensus, which has the session itself. The session is closed and opened again when the bundle
 * of the log or of consensus is replaced. Meanwhile nothing can be read or saved, and releases are remembered. The methods are those of
 * {@link LogSession}. Thread-safe.
 */
public final class CurrentLog {
    private final LogIdentity identity;
    private Optional<LogSession> session;
    /** Blocking calls that use the session now. */
    private int users;
    private LogRecovery recovery;
    private long firstIndex;
    private long lastIndex;
    private long released;

    public CurrentLog(LogSession session) {
        identity = session.identity();
        recovery = session.recovery();
        this.session = Optional.of(session);
    }

    /** The session that is open now. */
    public synchronized Optional<LogSession> session() {
        return session;
    }

    /** Removes the session, to be closed by the caller, and waits until no call uses it. Consensus has stopped using it before. */
    public synchronized Optional<LogSession> take() {
        Optional<LogSession> taken = session;
        taken.ifPresent(open -> {
            firstIndex = open.firstIndex();
            lastIndex = open.lastIndex();
        });
        session = Optional.empty();
        boolean interrupted = false;
        while (users > 0) {
            try {
                wait();
            } catch (InterruptedException postponed) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return taken;
    }

    /** Sets the reopened session of the same log. */
    public synchronized void put(LogSession reopened) {
        recovery = reopened.recovery();
        session = Optional.of(reopened);
        if (released > 0) {
            reopened.release(released);
        }
    }

    public LogIdentity identity() {
        return identity;
    }

    /** What the last opening found. */
    public synchronized LogRecovery recovery() {
        return recovery;
    }

    /** See {@link LogSession#releaseSnapshotData}. */
    public synchronized void releaseSnapshotData() {
        session.ifPresent(open -> {
            open.releaseSnapshotData();
            recovery = open.recovery();
        });
    }

    public List<Entry> read(long fromIndex, long toIndexExclusive, long mostBytes) throws LogException {
        LogSession open = enter();
        try {
            return open.read(fromIndex, toIndexExclusive, mostBytes);
        } finally {
            leave();
        }
    }

    /** @throws LogUnavailableException the log is being replaced; try again later */
    public void saveSnapshot(Snapshot snapshot, Runnable onDurable) throws LogException {
        LogSession open = enter();
        try {
            open.saveSnapshot(snapshot, onDurable);
        } finally {
            leave();
        }
    }

    /** @throws LogUnavailableException the log is being replaced; try again later */
    public long beginSegment() throws LogException {
        LogSession open = enter();
        try {
            return open.beginSegment();
        } finally {
            leave();
        }
    }

    /** @throws LogUnavailableException the log is being replaced; try again later */
    public void removeBefore(long index) throws LogException {
        LogSession open = enter();
        try {
            open.removeBefore(index);
        } finally {
            leave();
        }
    }

    private synchronized LogSession enter() throws LogException {
        LogSession open = session.orElseThrow(LogUnavailableException::new);
        users++;
        return open;
    }

    private synchronized void leave() {
        users--;
        notifyAll();
    }

    public synchronized void release(long index) {
        released = Math.max(released, index);
        session.ifPresent(open -> open.release(index));
    }

    public synchronized long firstIndex() {
        return session.map(LogSession::firstIndex).orElse(firstIndex);
    }

    public synchronized long lastIndex() {
        return session.map(LogSession::lastIndex).orElse(lastIndex);
    }

    public void close() {
        take().ifPresent(LogSession::close);
    }

    /** The log is closed at the moment, because its bundle or that of consensus is being replaced. */
    public static final class LogUnavailableException extends LogException {
        private static final long serialVersionUID = 1L;

        LogUnavailableException() {
            super("the log is being replaced");
        }
    }
}
