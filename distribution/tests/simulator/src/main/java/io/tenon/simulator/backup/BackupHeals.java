package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.SECOND;

import io.tenon.api.backup.BackupStatus;
import io.tenon.simulator.check.Violation;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Within 30 s after the faults end, plus the time to upload a base, new writes are recoverable, and the status says so. Damage ends as a fault when a
 * verification is asked for, because nothing else reads the objects. Source: ADR 51.
 */
final class BackupHeals {
    private static final String NAME = "BackupHeals";
    private static final long HEALING_NANOS = 30 * SECOND;
    /** The largest base of a run has about twenty parts. */
    private static final long BASE_NANOS = 20 * TargetRoute.MAX_LATENCY_NANOS;
    /** The delay of an upload that the manual promises. */
    private static final long UPLOAD_NANOS = 5 * SECOND;

    private final BackupWorld world;
    private final BackupOperator operator;
    private final RecoveriesAreTrue recoveries;

    BackupHeals(BackupWorld world, BackupOperator operator, RecoveriesAreTrue recoveries) {
        this.world = world;
        this.operator = operator;
        this.recoveries = recoveries;
    }

    /** @param wait lets time pass */
    void check(LongConsumer wait) {
        check(wait, wait);
    }

    /**
     * @param healing lets the time to heal pass
     * @param wait    lets the time for an upload pass
     */
    void check(LongConsumer healing, LongConsumer wait) {
        healing.accept(HEALING_NANOS + BASE_NANOS - UPLOAD_NANOS);
        operator.running().forEach(cluster -> cluster.commit(clients -> clients.put("/healed", cluster.history().name())));
        List<Long> revisions = operator.running().stream().map(cluster -> cluster.history().revision()).toList();
        // A compaction and a small buffer that overflows are a fault, which would cost this revision.
        operator.pauseCompactions(UPLOAD_NANOS);
        wait.accept(UPLOAD_NANOS);
        for (int at = 0; at < revisions.size(); at++) {
            requireRecoverable(operator.running().get(at), revisions.get(at));
        }
        world.count("check: healed");
    }

    private void requireRecoverable(ModelCluster cluster, long revision) {
        List<BackupStatus.Continuous> statuses = cluster.processes().stream().map(BackupProcess::status).toList();
        for (Optional<String> timeline : statuses.stream().map(BackupStatus.Continuous::timeline).distinct().toList()) {
            if (timeline.flatMap(name -> recoveries.checkRevision(name, revision))
                    .filter(state -> state.differenceFrom(cluster.history()).isEmpty()).isEmpty()) {
                throw new Violation(NAME, "revision %d of %s cannot be recovered from %s: %s".formatted(revision, cluster.history().name(), timeline,
                        statuses));
            }
        }
        if (statuses.stream().flatMap(status -> status.ranges().stream()).noneMatch(range -> range.last().revision() >= revision)) {
            throw new Violation(NAME, "no member of %s calls revision %d recoverable: %s".formatted(cluster.history().name(), revision, statuses));
        }
    }
}
