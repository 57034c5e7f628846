package io.tenon.runtime.member;

import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.status.StorageStatus;
import io.tenon.runtime.member.apply.LinearizableReads;
import io.tenon.runtime.member.proposal.ProposalPipeline;
import io.tenon.runtime.member.storage.StorageCoordinator;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Metrics of this member: its requests from proposal to answer, and its storage engine.
 *
 * @param node empty before the node has booted and after its end; called on any thread
 */
public record NodeMetrics(StatusBoard status, Supplier<Optional<NodeParts>> node) implements MetricSource {

    @Override
    public void report(MetricSink sink) {
        status.read().running().ifPresent(running -> size(sink, running.storage()));
        node.get().ifPresent(parts -> {
            proposals(sink, parts.pipeline());
            applies(sink, parts);
            parts.stalls().report(sink);
            reads(sink, parts.applyLoop().reads());
            times(sink, parts.storage());
            sink.gauge("etcd_mvcc_db_open_read_transactions", "Snapshots that clients are taking, each of which holds old rows.",
                    parts.snapshots().forClients().open());
        });
    }

    private static void proposals(MetricSink sink, ProposalPipeline pipeline) {
        sink.gauge("etcd_server_proposals_pending", "Proposals that wait for their answer.", pipeline.size());
        sink.counter("etcd_server_proposals_failed_total", "Proposals that were accepted and failed.", pipeline.failed());
        sink.counter("etcd_server_slow_apply_total", "Requests that took longer to apply than --warning-apply-duration.", pipeline.slow().slowApplies());
        sink.gauge("tenon_proposals_pending_bytes", "Payload bytes of proposals that wait for their answer.", pipeline.waitingBytes());
    }

    private static void applies(MetricSink sink, NodeParts parts) {
        sink.gauge("etcd_server_proposals_applied_total", "Index of the last entry that is applied.", parts.applyLoop().applied().index());
        sink.counter("etcd_server_leader_changes_seen_total", "Number of leader changes seen.", parts.applyLoop().leaderChanges());
        if (parts.consensus().get().filter(consensus -> consensus.status().leader() != 0).isPresent()) {
            sink.gauge("tenon_leader_seconds", "How long this member has known the present leader.",
                    (parts.pipeline().nowNanos() - parts.applyLoop().leaderSinceNanos()) / 1e9);
        }
        sink.gauge("etcd_server_snapshot_apply_in_progress_total", "1 while the state is replaced by a snapshot of the leader.",
                parts.applyLoop().isReplacing() ? 1 : 0);
        sink.gauge("tenon_apply_tasks_waiting", "Tasks that wait for the apply loop.", parts.applyLoop().tasksWaiting());
        parts.applyLoop().times().report(sink);
    }

    private static void reads(MetricSink sink, LinearizableReads reads) {
        sink.counter("etcd_server_read_indexes_failed_total", "Linearizable reads that timed out.", reads.timedOut());
        sink.counter("etcd_server_slow_read_indexes_total", "Retries of linearizable reads that got no index.", reads.failedRounds());
        sink.gauge("tenon_linearizable_reads_waiting", "Linearizable reads that wait until this member is up to date.", reads.waiting());
    }

    /** etcd's metrics have the sizes that the quota counts, because alerts compare them with it. */
    private static void size(MetricSink sink, StorageStatus storage) {
        sink.gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes that the store would take on disk without compression.", storage.allocatedBytes());
        sink.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of the store that hold rows, without compression.", storage.inUseBytes());
        sink.gauge("tenon_storage_disk_bytes", "Bytes that the store takes on disk.", storage.diskBytes());
        sink.gauge("tenon_storage_attached", "1 while the bundle of the storage engine is there; without it rows wait in memory.",
                storage.state() == StorageStatus.State.ATTACHED ? 1 : 0, "engine", storage.engine());
    }

    private static void times(MetricSink sink, StorageCoordinator storage) {
        sink.histogram("etcd_disk_backend_commit_duration_seconds", "How long the storage engine takes to save a batch of rows.", storage.times().commits());
        sink.histogram("etcd_disk_backend_defrag_duration_seconds", "How long it takes to rewrite the store without unused space.",
                storage.times().defragmentations());
        sink.histogram("etcd_disk_backend_snapshot_duration_seconds", "How long it takes to give the whole store to a client or another member.",
                storage.times().snapshots());
        sink.histogram("etcd_mvcc_hash_duration_seconds", "How long it takes to compute the hash of the whole store.", storage.times().hashes());
        sink.gauge("etcd_disk_defrag_inflight", "1 while the store is being rewritten without unused space.", storage.times().isDefragmenting() ? 1 : 0);
        sink.gauge("tenon_storage_tasks_waiting", "Batches and other tasks that wait for the storage engine.", storage.tasksWaiting());
        sink.gauge("tenon_storage_unsaved_bytes", "Rows that are applied and wait for the storage engine.", storage.unsavedBytes());
    }
}
