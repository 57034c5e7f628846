package io.tenon.runtime.member;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.SnapshotTrigger.Due;
import io.tenon.runtime.member.SnapshotTrigger.Flush;
import io.tenon.runtime.member.consensus.CurrentLog;
import io.tenon.runtime.member.snapshot.SnapshotTexts;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogException;
import io.tenon.spi.state.MembershipPort;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the Raft snapshots that {@link SnapshotTrigger} finds due, and cuts the log. The snapshot's index never passes what the engine has made
 * durable: the engine is flushed first. Stepped on the apply loop.
 */
final class Snapshotter {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);

    private final NodeParts node;
    private final SnapshotTrigger trigger;
    private final NodeConfig config;
    /** The log of a backup may lack data, so it needs a snapshot for new members as soon as it has a voter, which is after its present end. */
    private long dueAfterIndex;
    /** Gives back the text of the snapshot that is being saved; empty if there is none. */
    private Optional<Runnable> running = Optional.empty();

    Snapshotter(NodeParts node, NodeConfig config) throws LogException {
        this.node = node;
        trigger = new SnapshotTrigger(() -> config.storage().snapshotCount(), node.log().recovery().snapshot().index());
        this.config = config;
        node.snapshots().noteNewest(node.log().recovery().snapshot());
        InspectedLog log = InspectedLog.of(node.log().session().orElseThrow());
        dueAfterIndex = log.recovery().snapshot().isEmpty() && log.isFromBackup() ? log.recovery().lastIndex() : Long.MAX_VALUE;
    }

    void check(long nowNanos) {
        LogMark applied = node.applyLoop().applied();
        trigger.cut(node.snapshots().installedIndex());
        long bytes = node.applyLoop().appliedBytes();
        Due due = applied.index() > dueAfterIndex || canAddV2Keys() || isWanted(applied) ? Due.SNAPSHOT
                : trigger.due(applied.index(), bytes, node.generations().flushesWholeStore() ? Flush.WHOLE_STORE : Flush.CHANGES);
        if (running.isPresent() || due == Due.NOTHING || !node.storage().attached() || !node.machines().complete() || node.consensus().get().isEmpty()) {
            return;
        }
        SnapshotTexts texts = node.snapshots().sender().texts();
        if (!texts.admitsAnother()) {
            return;
        }
        dueAfterIndex = Long.MAX_VALUE;
        MembershipPort membership = node.machines().membership();
        Snapshot snapshot = new Snapshot(applied.index(), applied.term(), membership.confState(), membership.snapshotData());
        running = Optional.of(texts.hold(snapshot.data()));
        Runnable onSaved = () -> {
            trigger.saved(bytes);
            saved(snapshot);
            if (due == Due.SNAPSHOT_AND_CUT) {
                cutLog(snapshot);
            }
        };
        Runnable onSkipped = () -> {
            trigger.saved(bytes);
            trigger.cut(applied.index());
            end();
        };
        Consumer<LogMark> onDurable = durable -> {
            // A start reads the log from its newest snapshot on, and the previous store of a trial needs more. A trial begins on this thread, the engine's.
            if (node.generations().previous().isPresent()) {
                node.applyLoop().mustRun(onSkipped);
            } else {
                node.host().runBlocking("snapshot", () -> save(snapshot, durable, onSaved));
            }
        };
        node.storage().flush(applied, nowNanos, new StorageCoordinator.Outcome<>(onDurable, () -> node.applyLoop().mustRun(this::end)));
    }

    private boolean isWanted(LogMark applied) {
        return node.snapshots().isWantedAt(applied.index()) && !node.applyLoop().isReplacing() && node.generations().previous().isEmpty();
    }

    /** A snapshot without the keys of the v2 API is replaced as soon as possible, because etcd reads them only there. A trial skips all snapshots. */
    private boolean canAddV2Keys() {
        return node.snapshots().lacksV2Keys() && !node.applyLoop().isReplacing() && node.machines().complete() && node.machines().v2().isSnapshotComplete()
                && node.generations().previous().isEmpty();
    }

    private void save(Snapshot snapshot, LogMark durable, Runnable onSaved) {
        if (durable.index() < snapshot.index()) {
            node.fail("engine flushed up to " + durable.index() + " only, snapshot is at " + snapshot.index());
            return;
        }
        try {
            node.log().saveSnapshot(snapshot, () -> node.applyLoop().mustRun(onSaved));
        } catch (CurrentLog.LogUnavailableException away) {
            node.applyLoop().mustRun(this::end);
        } catch (LogException failure) {
            node.fail(failure.getMessage());
        }
    }

    private void saved(Snapshot snapshot) {
        LOG.info("saved snapshot snapshot-index={} snapshot-term={}", snapshot.index(), snapshot.term());
        end();
        node.snapshots().noteNewest(snapshot);
        node.consensus().get().ifPresent(consensus -> consensus.snapshotTaken(snapshot));
    }

    private void end() {
        running.ifPresent(Runnable::run);
        running = Optional.empty();
    }

    private void cutLog(Snapshot snapshot) {
        trigger.cut(snapshot.index());
        long entriesKept = config.storage().snapshotCatchUpEntries();
        long forget = Math.min(snapshot.index() - entriesKept, node.snapshots().sender().oldestNeeded(node.host().nowNanos()) - 1);
        if (forget > 0) {
            node.consensus().get().ifPresent(consensus -> forgetIn(consensus, forget));
        }
    }

    private void forgetIn(Consensus consensus, long index) {
        consensus.compact(index);
        node.log().release(index);
    }
}
