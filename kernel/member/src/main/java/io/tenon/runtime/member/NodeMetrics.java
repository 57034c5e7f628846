package io.tenon.runtime.member;

import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.status.StorageStatus;
import io.tenon.runtime.member.proposal.ProposalPipeline;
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
            parts.applyLoop().report(sink);
            parts.stateMemory().report(sink);
            parts.stalls().report(sink);
            parts.applyLoop().reads().report(sink);
            parts.storage().report(sink);
            sink.gauge("etcd_mvcc_db_open_read_transactions", "Snapshots that clients are taking, each of which holds old rows.",
                    parts.snapshots().forClients().open());
        });
    }

    private static void proposals(MetricSink sink, ProposalPipeline pipeline) {
        sink.gauge("etcd_server_proposals_pending", "Proposals that wait for their answer.", pipeline.size());
        sink.counter("etcd_server_proposals_failed_total", "Proposals that were accepted and failed.", pipeline.failed());
        sink.counter("tenon_proposals_refused_total", "Writes that were refused because too many waited, or the heap had no space.",
                pipeline.refusedAsTooMany());
        sink.counter("etcd_server_slow_apply_total", "Requests that took longer to apply than --warning-apply-duration.", pipeline.slow().slowApplies());
        sink.gauge("tenon_proposals_pending_bytes", "Payload bytes of proposals that wait for their answer.", pipeline.waitingBytes());
    }

    /** etcd's metrics have the sizes that the quota counts, because alerts compare them with it. */
    private static void size(MetricSink sink, StorageStatus storage) {
        sink.gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes that the store would take on disk without compression.", storage.allocatedBytes());
        sink.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of the store that hold rows, without compression.", storage.inUseBytes());
        sink.gauge("tenon_storage_disk_bytes", "Bytes that the store takes on disk.", storage.diskBytes());
        sink.gauge("tenon_storage_attached", "1 while the bundle of the storage engine is there; without it rows wait in memory.",
                storage.state() == StorageStatus.State.ATTACHED ? 1 : 0, "engine", storage.engine());
    }
}
