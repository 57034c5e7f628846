package io.tenon.runtime.member;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.consensus.CurrentLog;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.log.LogException;
import io.tenon.spi.state.MembershipPort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a Raft snapshot every so many entries, so that the log can be cut. The snapshot's index never passes what the engine has made
 * durable: the engine is flushed first. Stepped on the apply loop.
 *
 * <p>A start reads the log from the newest snapshot on, and 100,000 pods are a gigabyte. So there also is a snapshot after so many bytes. That one does not cut
 * the log: a follower that was away for a minute should get entries, not the whole store (ADR 48).
 */
final class Snapshotter {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);
    private static final long MAX_BYTES_BETWEEN = 128L << 20;

    private final NodeParts node;
    private final long entriesBetween;
    /** Entries below the snapshot that stay for slow followers. */
    private final long entriesKept;
    /** The index of the newest snapshot that has cut the log. */
    private long lastIndex;
    /** {@link io.tenon.runtime.member.apply.ApplyLoop#appliedBytes} at the newest snapshot of either kind. */
    private long lastBytes;
    private boolean running;

    Snapshotter(NodeParts node, NodeConfig.Storage options) {
        this.node = node;
        entriesBetween = options.snapshotCount();
        entriesKept = options.snapshotCatchUpEntries();
        lastIndex = node.log().recovery().snapshot().index();
    }

    void check(long nowNanos) {
        LogMark applied = node.applyLoop().applied();
        lastIndex = Math.max(lastIndex, node.snapshots().installedIndex());
        long bytes = node.applyLoop().appliedBytes();
        boolean hasManyEntries = applied.index() - lastIndex > entriesBetween;
        boolean hasManyBytes = bytes - lastBytes > MAX_BYTES_BETWEEN && applied.index() > lastIndex && !node.generations().flushesWholeStore();
        // A start counts entries from the newest snapshot of either kind. A member that restarts often would never cut its log if its first one did not.
        boolean cutIsDue = hasManyEntries || lastBytes == 0;
        if (running || !(hasManyEntries || hasManyBytes) || !node.storage().attached() || !node.machines().complete() || node.consensus().get().isEmpty()) {
            return;
        }
        running = true;
        MembershipPort membership = node.machines().membership();
        Snapshot snapshot = new Snapshot(applied.index(), applied.term(), membership.confState(), membership.snapshotData());
        Runnable onSaved = () -> {
            lastBytes = bytes;
            saved(snapshot);
            if (cutIsDue) {
                cutLog(snapshot);
            }
        };
        node.storage().flush(applied, nowNanos, new StorageCoordinator.Outcome<>(
                durable -> node.host().runBlocking("snapshot", () -> save(snapshot, durable, onSaved)),
                () -> node.applyLoop().mustRun(() -> running = false)));
    }

    private void save(Snapshot snapshot, LogMark durable, Runnable onSaved) {
        if (durable.index() < snapshot.index()) {
            node.fail("engine flushed up to " + durable.index() + " only, snapshot is at " + snapshot.index());
            return;
        }
        try {
            node.log().saveSnapshot(snapshot, () -> node.applyLoop().mustRun(onSaved));
        } catch (CurrentLog.LogUnavailableException away) {
            node.applyLoop().mustRun(() -> running = false);
        } catch (LogException failure) {
            node.fail(failure.getMessage());
        }
    }

    private void saved(Snapshot snapshot) {
        LOG.info("saved snapshot snapshot-index={} snapshot-term={}", snapshot.index(), snapshot.term());
        running = false;
        node.consensus().get().ifPresent(consensus -> consensus.snapshotTaken(snapshot));
    }

    private void cutLog(Snapshot snapshot) {
        lastIndex = Math.max(lastIndex, snapshot.index());
        long forget = Math.min(snapshot.index() - entriesKept, node.snapshots().oldestNeeded(node.host().nowNanos()) - 1);
        if (forget > 0) {
            node.consensus().get().ifPresent(consensus -> forgetIn(consensus, forget));
        }
    }

    private void forgetIn(Consensus consensus, long index) {
        consensus.compact(index);
        node.log().release(index);
    }
}
