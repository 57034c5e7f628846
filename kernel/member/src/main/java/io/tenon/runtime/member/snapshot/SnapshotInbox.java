package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.snapshot.IncomingState.IncomingDatabase;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.transport.PeerInbox;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes messages and snapshots from other members. A snapshot is received into a new generation, one at a time; then its message goes to
 * consensus. If consensus refuses the snapshot (its sender is deposed, or the log is already ahead), the generation is removed, and the next
 * snapshot may come.
 */
final class SnapshotInbox implements PeerInbox {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInbox.class);
    /** A shortage of space is reported for this long. A leader that still has to send a snapshot tries again earlier. */
    private static final long SHORTAGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Snapshots.Dependencies parts;
    /** Held from the first byte of a snapshot until it is installed or discarded. */
    private final EngineGenerations.GenerationLock lock;
    /** Owned by the apply loop. */
    private Optional<ReceivedSnapshot> received = Optional.empty();
    /** Why the last snapshot did not fit on the disk. Written under {@link #lock}. */
    private volatile Optional<Shortage> shortage = Optional.empty();

    private record Shortage(String reason, long atNanos) {
    }

    SnapshotInbox(Snapshots.Dependencies parts) {
        this.parts = parts;
        lock = parts.generations().lock();
    }

    /** A snapshot without its state is dropped: if the log named it, it could not be installed, and the node could not start again. */
    @Override
    public boolean receive(Message message) {
        if (message.type() == MessageType.SNAPSHOT) {
            LOG.error("a snapshot came without its state and is dropped from={} snapshot-index={}", Long.toHexString(message.from()),
                    message.snapshot().index());
            return false;
        }
        return parts.messageRouter().admits(message.from()) && parts.consensus().get().map(now -> now.receive(message)).orElse(false);
    }

    @Override
    public void unreachable(long member) {
        parts.consensus().get().ifPresent(now -> now.peerUnreachable(member));
    }

    @Override
    public void receiveSnapshot(Message message, InputStream export) throws IOException {
        receive(message, () -> take(message.snapshot(), new IncomingState.IncomingExport(export, markOf(message.snapshot()))));
    }

    /** The file is saved before it is read, because its root page may be anywhere in it. */
    @Override
    public void receiveDatabase(Message message, InputStream database) throws IOException {
        DatabaseForm form = parts.databaseFiles().form();
        receive(message, () -> {
            try (Keyring.Use key = parts.generations().keys().use()) {
                EncryptableFile file = parts.databaseFiles().save(message.snapshot().index(), database, meter(), key);
                try {
                    Snapshot snapshot = form.snapshotOf(file, message);
                    return take(snapshot, new IncomingDatabase(form, file, mark -> mark, (mark, _) -> confState(mark, snapshot), snapshot.data().toStringUtf8()));
                } finally {
                    parts.databaseFiles().discard(file.path());
                }
            }
        });
    }

    private static ConfState confState(LogMark found, Snapshot snapshot) {
        LogPositionRows.require(found, markOf(snapshot));
        return snapshot.confState();
    }

    static LogMark markOf(Snapshot snapshot) {
        return new LogMark(snapshot.term(), snapshot.index());
    }

    private ReceptionMeter meter() {
        return new ReceptionMeter(() -> parts.generations().directory().freeBytes(), parts.databaseFiles()::importing);
    }

    /** Receives a state. */
    private interface Taking {
        ReceivedSnapshot take() throws IOException;
    }

    private void receive(Message message, Taking taking) throws IOException {
        Consensus to = parts.consensus().get().filter(_ -> parts.messageRouter().admits(message.from()))
                .orElseThrow(() -> new IOException("no node runs yet"));
        Snapshot snapshot = message.snapshot();
        if (message.type() != MessageType.SNAPSHOT || snapshot.isEmpty()) {
            throw new IOException("a message of type " + message.type() + " at " + snapshot.index() + " is not a snapshot");
        }
        // A deposed leader of etcd can send this. Installed, it would end this member's log with a term above its own (ADR 57).
        if (snapshot.term() > message.term()) {
            throw new IOException("a snapshot of term " + snapshot.term() + " came in a message of the earlier term " + message.term());
        }
        if (!lock.takeFirst()) {
            throw new IOException("another snapshot is being received or installed, or a swap of the storage engine cannot be ended");
        }
        Optional<ReceivedSnapshot> taken = Optional.empty();
        try {
            taken = Optional.of(taking.take());
            shortage = Optional.empty();
        } catch (ReceptionMeter.DiskFullException full) {
            shortage = Optional.of(new Shortage(full.getMessage(), parts.host().nowNanos()));
            throw full;
        } finally {
            if (taken.isEmpty()) {
                lock.release();
            }
        }
        hand(taken.get(), SnapshotSender.with(message, taken.get().snapshot()), to);
    }

    /** Thread-safe. */
    Optional<Lack> lack() {
        return shortage.filter(last -> parts.host().nowNanos() - last.atNanos < SHORTAGE_NANOS)
                .map(last -> new Lack("disk space", "the leader's snapshot", last.reason));
    }

    /** Fills a new generation; a failure leaves no files. */
    private ReceivedSnapshot take(Snapshot snapshot, IncomingState state) throws IOException {
        Optional<EngineGenerations.Opened> opened = Optional.empty();
        boolean whole = false;
        try {
            opened = Optional.of(parts.generations().begin());
            MachineArrivals arrivals = new MachineArrivals(parts.machines().inPlace(), parts.stateMemory()::freeBytes);
            ReceptionMeter meter = meter();
            new StoreImport(opened.get().session(), (bucket, key, value) -> {
                meter.add((long) key.length + value.length);
                arrivals.row(bucket, key, value);
            }).read(state);
            arrivals.complete();
            if (!parts.generations().isCurrent(opened.get())) {
                throw new EngineException("the storage engine's bundle left meanwhile");
            }
            whole = true;
            LOG.info("received snapshot snapshot-index={} snapshot-term={} generation={}", snapshot.index(), snapshot.term(),
                    opened.get().manifest().generation());
            return new ReceivedSnapshot(opened.get(), snapshot, arrivals);
        } catch (EngineCorruptException damage) {
            throw new IOException("snapshot at " + snapshot.index() + " arrived incomplete: " + damage.getMessage(), damage);
        } finally {
            if (!whole) {
                opened.ifPresent(one -> parts.generations().discard(one.manifest(), Optional.of(one.session())));
            }
        }
    }

    private void hand(ReceivedSnapshot state, Message message, Consensus to) throws IOException {
        parts.applyLoop().mustRun(() -> keep(state));
        if (!to.receive(message)) {
            parts.applyLoop().mustRun(() -> throwAway(state));
            throw new IOException("too many messages wait for consensus");
        }
        // Consensus announces an accepted snapshot before it calls this back.
        to.afterReceived(() -> parts.applyLoop().mustRun(() -> {
            if (!state.wanted) {
                LOG.info("consensus refused a received snapshot snapshot-index={}", state.mark().index());
                throwAway(state);
            }
        }));
    }

    private void keep(ReceivedSnapshot state) {
        received = Optional.of(state);
        if (!parts.generations().isCurrent(state.opened())) {
            // The engine's bundle has just stopped, and its seat did not know this session.
            state.takeSession().ifPresent(session -> parts.host().runBlocking("snapshot-close", () -> close(session)));
        }
    }

    static void close(EngineSession session) {
        try {
            session.close();
        } catch (EngineException failure) {
            LOG.warn("the session of a received snapshot does not close error=\"{}\"", failure.getMessage());
        }
    }

    /** Does nothing if the state was already discarded: consensus may refuse it, and then its end discards it again. */
    private void throwAway(ReceivedSnapshot state) {
        if (received.isEmpty() || received.get() != state) {
            return;
        }
        received = Optional.empty();
        Optional<EngineSession> session = state.takeSession();
        parts.host().runBlocking("snapshot-discard", () -> {
            parts.generations().discard(state.manifest(), session);
            lock.release();
        });
    }

    /** The received state with this log position. Called on the apply loop. */
    Optional<ReceivedSnapshot> at(LogMark mark) {
        return received.filter(state -> state.mark().equals(mark));
    }

    /** Discards a state that consensus has not accepted, because consensus has ended. Called on the apply loop. */
    void throwUnwantedAway() {
        received.filter(state -> !state.wanted).ifPresent(this::throwAway);
    }

    /** The state was installed. Called on the apply loop. */
    void installed() {
        received = Optional.empty();
    }

    /** The previous generation is removed too: the next snapshot may come. Called on the apply loop. */
    void replaced() {
        lock.release();
    }

    /** Takes the session of a received state, because its engine's bundle or the node stops. Called on the apply loop. */
    Optional<EngineSession> takeSession() {
        return received.flatMap(ReceivedSnapshot::takeSession);
    }

    /** A completely received state, in a generation of its own that MANIFEST does not name yet. Owned by the apply loop. */
    static final class ReceivedSnapshot {
        private final EngineGenerations.Opened opened;
        private final Snapshot snapshot;
        private final MachineArrivals arrivals;
        private Optional<EngineSession> session;
        private boolean wanted;

        ReceivedSnapshot(EngineGenerations.Opened opened, Snapshot snapshot, MachineArrivals arrivals) {
            this.opened = opened;
            session = Optional.of(opened.session());
            this.snapshot = snapshot;
            this.arrivals = arrivals;
        }

        Manifest manifest() {
            return opened.manifest();
        }

        EngineGenerations.Opened opened() {
            return opened;
        }

        Snapshot snapshot() {
            return snapshot;
        }

        LogMark mark() {
            return markOf(snapshot);
        }

        MachineArrivals arrivals() {
            return arrivals;
        }

        /** The log names it now, so it must not be discarded. */
        void want() {
            wanted = true;
        }

        /** Hands the session over, if it is still open. */
        Optional<EngineSession> takeSession() {
            Optional<EngineSession> taken = session;
            session = Optional.empty();
            return taken;
        }
    }
}
