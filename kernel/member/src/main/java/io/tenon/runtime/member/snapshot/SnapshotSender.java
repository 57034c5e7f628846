package io.tenon.runtime.member.snapshot;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.runtime.member.snapshot.SnapshotTexts.V2Keys;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.export.CanonicalWriter;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.spi.transport.PeerVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends snapshots to members that lack entries which the log has released. Consensus names the newest snapshot it knows. The current state is
 * sent instead: the engine has only that, and a later index is as good. Owned by the apply loop.
 */
public final class SnapshotSender {
    /** Limit of snapshots that are sent at once; each keeps a view of the engine open. */
    public static final int MOST_IN_FLIGHT = 16;
    /** The log is kept at least this long for a member that has received its snapshot and needs the following entries. */
    static final long KEPT_AFTER_END_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** The pause between two snapshots that replace entries for one member, in which its answer to the first arrives. */
    private static final long REPLACEMENT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The pause after a failed transfer, which doubles with each further one: a receiver without disk space refuses only after many megabytes. */
    private static final long MIN_RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_RETRY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    private final Snapshots.Dependencies parts;
    private final SnapshotTexts texts = new SnapshotTexts();
    private final List<Transfer> transfers = new ArrayList<>();
    /** For each member that was sent a snapshot lately, when that ended; empty while it is on its way. */
    private final Map<Long, Optional<Long>> lastEndedAtNanos = new HashMap<>();
    /** The members whose last transfer has failed. */
    private final Map<Long, RetryPause> retryPauses = new HashMap<>();
    /** The last logged problem: consensus retries with every heartbeat, and one line is enough. */
    private String complaint = "";

    private record RetryPause(long sinceNanos, long nanos) {
    }

    /** One snapshot on its way, or delivered to a member that may still catch up. */
    static final class Transfer {
        /** The index at which consensus continues until the member's answer tells it a later one. */
        private final long keptIndex;
        private final long beganNanos;
        private Optional<Long> endedAtNanos = Optional.empty();

        Transfer(long keptIndex, long beganNanos) {
            this.keptIndex = keptIndex;
            this.beganNanos = beganNanos;
        }

        void delivered(long nowNanos) {
            endedAtNanos = Optional.of(nowNanos);
        }

        /** The member lacks all entries of the time of the transfer. Twice that time is enough if it applies them 1.5 times as fast as they come. */
        boolean isOver(long nowNanos) {
            return endedAtNanos.filter(ended -> nowNanos - ended >= KEPT_AFTER_END_NANOS + 2 * (ended - beganNanos)).isPresent();
        }
    }

    SnapshotSender(Snapshots.Dependencies parts) {
        this.parts = parts;
    }

    /** The texts of this sender and of the snapshots that the node saves. */
    public SnapshotTexts texts() {
        return texts;
    }

    /** Sends a snapshot to a member, and reports the outcome to consensus. Thread-safe. */
    public void send(Message message) {
        parts.applyLoop().mustRun(() -> parts.storage().whenEntryComplete(() -> begin(message)));
    }

    /** Sends a snapshot to a member that cannot apply this entry. Consensus does not know of it, and goes on asking with every heartbeat. Thread-safe. */
    public void sendInstead(Message append, Entry entry) {
        Message message = new Message(MessageType.SNAPSHOT, append.to(), append.from(), append.term(), 0, 0, List.of(), 0,
                new Snapshot(entry.index(), entry.term(), ConfState.EMPTY, ByteString.EMPTY), false, 0, ByteString.EMPTY);
        parts.applyLoop().mustRun(() -> parts.storage().whenEntryComplete(() -> beginInstead(message)));
    }

    private void beginInstead(Message message) {
        if (lastEndedAtNanos.containsKey(message.to()) && !hasPaused(lastEndedAtNanos.get(message.to()))) {
            return;
        }
        if (parts.applyLoop().applied().index() < message.snapshot().index()) {
            complain(message, "it cannot apply entry " + message.snapshot().index() + ", which the other members have to commit first");
            return;
        }
        LOG.atLevel(message.snapshot().index() == 1 ? Level.INFO : Level.WARN).log(
                "a member gets a snapshot, because it is new or its version cannot apply an entry to={} server=\"{}\" index={}",
                Long.toHexString(message.to()), parts.messageRouter().version(message.to()).map(PeerVersion::toString).orElse(""), message.snapshot().index());
        begin(message);
    }

    private boolean hasPaused(Optional<Long> endedAtNanos) {
        return endedAtNanos.filter(ended -> parts.host().nowNanos() - ended >= REPLACEMENT_PAUSE_NANOS).isPresent();
    }

    private void begin(Message message) {
        lastEndedAtNanos.values().removeIf(this::hasPaused);
        oldestNeeded(parts.host().nowNanos());
        LogMark mark = parts.applyLoop().applied();
        Optional<String> obstacle = obstacle(message, mark);
        if (obstacle.isPresent()) {
            fail(message, obstacle.get());
            return;
        }
        complaint = "";
        MembershipPort membership = parts.machines().membership();
        Snapshot snapshot = new Snapshot(mark.index(), mark.term(), membership.confState(),
                v2KeysFor(message) == V2Keys.INCLUDED ? membership.snapshotData() : membership.snapshotDataWithoutV2Keys());
        lastEndedAtNanos.put(message.to(), Optional.empty());
        Transfer transfer = new Transfer(message.snapshot().index(), parts.host().nowNanos());
        transfers.add(transfer);
        Runnable releaseText = texts.hold(snapshot.data());
        parts.storage().viewAt(mark, parts.host().nowNanos(), new StorageCoordinator.Outcome<>(
                view -> parts.applyLoop().mustRun(() -> depart(with(message, snapshot), transfer, view, releaseText)),
                () -> parts.applyLoop().mustRun(() -> {
                    releaseText.run();
                    transfers.remove(transfer);
                    fail(message, "the storage engine went away");
                })));
    }

    private V2Keys v2KeysFor(Message message) {
        return V2Keys.of(parts.messageRouter().version(message.to()), parts.machines().v2());
    }

    private Optional<String> obstacle(Message message, LogMark mark) {
        if (!parts.storage().attached() || !parts.machines().complete() || parts.applyLoop().isReplacing()) {
            return Optional.of("state or storage engine are being replaced");
        }
        RetryPause pause = retryPauses.get(message.to());
        if (pause != null && parts.host().nowNanos() - pause.sinceNanos < pause.nanos) {
            return Optional.of("the last transfer has failed, so the next one waits " + TimeUnit.NANOSECONDS.toMillis(pause.nanos) + " ms");
        }
        // The state may contain entries that a later leader has committed, which a message of the old term must not carry (ADR 57).
        long term = Math.max(mark.term(), parts.consensus().get().map(consensus -> consensus.status().term()).orElse(0L));
        if (term > message.term()) {
            return Optional.of("term " + message.term() + " has ended");
        }
        if (mark.index() < message.snapshot().index()) {
            return Optional.of("only " + mark.index() + " is applied");
        }
        if (transfers.stream().filter(transfer -> transfer.endedAtNanos.isEmpty()).count() >= MOST_IN_FLIGHT) {
            return Optional.of(MOST_IN_FLIGHT + " snapshots are on their way");
        }
        V2Keys v2Keys = v2KeysFor(message);
        if (v2Keys == V2Keys.TOO_LARGE) {
            return Optional.of("the keys of the v2 API are too large for this heap: delete some, or give the node more (TENON_HEAP)");
        }
        if (v2Keys == V2Keys.INCLUDED && !texts.admitsAnother()) {
            return Optional.of("another snapshot has the memory for the keys of the v2 API");
        }
        return parts.messageRouter().reaching(message.to()).isEmpty() ? Optional.of("no transport reaches it") : Optional.empty();
    }

    static Message with(Message message, Snapshot snapshot) {
        return new Message(message.type(), message.to(), message.from(), message.term(), message.logTerm(), message.index(), message.entries(),
                message.commit(), snapshot, message.reject(), message.rejectHint(), message.context());
    }

    private void depart(Message message, Transfer transfer, EngineView view, Runnable releaseText) {
        LogMark mark = new LogMark(message.snapshot().term(), message.snapshot().index());
        if (!view.applied().equals(mark)) {
            view.close();
            throw new IllegalStateException("the engine shows " + view.applied() + " to send, applied was " + mark);
        }
        OutgoingView outgoing = new OutgoingView(message, new ViewReader(view, parts.databaseFiles(), parts.onFailure()), outcome -> {
            parts.applyLoop().mustRun(releaseText);
            arrived(message, transfer, outcome);
        });
        Optional<PeerTransport> transport = parts.messageRouter().reaching(message.to());
        if (transport.isEmpty()) {
            outgoing.ended(SnapshotOutcome.FAILED);
            return;
        }
        LOG.info("sending snapshot to={} snapshot-index={} snapshot-term={} transport={}", Long.toHexString(message.to()), mark.index(),
                mark.term(), transport.get().name());
        transport.get().sendSnapshot(outgoing);
    }

    /** Thread-safe. */
    private void arrived(Message message, Transfer transfer, SnapshotOutcome outcome) {
        long member = message.to();
        LOG.info("snapshot sent to={} snapshot-index={} outcome={}", Long.toHexString(member), message.snapshot().index(), outcome);
        parts.applyLoop().mustRun(() -> {
            lastEndedAtNanos.put(member, Optional.of(parts.host().nowNanos()));
            ended(member, transfer, outcome);
        });
        parts.consensus().get().ifPresent(consensus -> consensus.snapshotSent(member, outcome));
    }

    private void ended(long member, Transfer transfer, SnapshotOutcome outcome) {
        RetryPause last = retryPauses.remove(member);
        switch (outcome) {
            case DELIVERED -> {
                transfer.delivered(parts.host().nowNanos());
                parts.storage().times().snapshots().record(parts.host().nowNanos() - transfer.beganNanos);
            }
            case FAILED -> {
                transfers.remove(transfer);
                long nanos = last == null ? MIN_RETRY_PAUSE_NANOS : Math.min(2 * last.nanos, MAX_RETRY_PAUSE_NANOS);
                retryPauses.put(member, new RetryPause(parts.host().nowNanos(), nanos));
            }
        }
    }

    private void fail(Message message, String reason) {
        complain(message, reason);
        lastEndedAtNanos.put(message.to(), Optional.of(parts.host().nowNanos()));
        parts.consensus().get().ifPresent(consensus -> consensus.snapshotSent(message.to(), SnapshotOutcome.FAILED));
    }

    private void complain(Message message, String reason) {
        String now = "snapshot not sent to=" + Long.toHexString(message.to()) + " reason=\"" + reason + "\"";
        if (!now.equals(complaint)) {
            LOG.warn(now);
            complaint = now;
        }
    }

    /**
     * The oldest entry that members with a snapshot on its way still need: that of the snapshot which consensus has named.
     * {@link Long#MAX_VALUE} when there is none.
     */
    public long oldestNeeded(long nowNanos) {
        transfers.removeIf(transfer -> transfer.isOver(nowNanos));
        return transfers.stream().mapToLong(transfer -> transfer.keptIndex).min().orElse(Long.MAX_VALUE);
    }

    /**
     * An engine's view that is sent to a member as a snapshot.
     *
     * @param reader reads the state at the message's log position
     */
    record OutgoingView(Message message, ViewReader reader, Consumer<SnapshotOutcome> onEnd) implements OutgoingSnapshot {
        private static final long UNKNOWN = 0;

        @Override
        public long sizeBytes() {
            return UNKNOWN;
        }

        @Override
        public void writeTo(OutputStream stream) throws IOException {
            reader.read(view -> new CanonicalWriter(stream).write(ExportSource.of(view)));
        }

        @Override
        public void prepareDatabase() throws IOException {
            reader.database();
        }

        @Override
        public void writeDatabaseTo(OutputStream stream) throws IOException {
            DatabaseForm.DatabaseFile database = reader.database();
            reader.read(_ -> database.writeTo(stream));
        }

        @Override
        public void ended(SnapshotOutcome outcome) {
            reader.close(() -> onEnd.accept(outcome));
        }
    }
}
