package io.tenon.metrics;

import io.tenon.api.Slot;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.FeatureGate;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.Problem;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapProgress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The metrics that follow from the configuration and the slots: versions, the role, feature gates, limits, engine swaps, and problems. */
@Component(service = MetricSource.class)
public final class SlotMetrics implements MetricSource {
    private final NodeConfig config;
    private final StatusBoard status;
    private final EngineSwaps swaps;
    private final AnswerMemory answers;

    @Activate
    public SlotMetrics(@Reference NodeConfig config, @Reference(target = Slot.TARGET) StatusBoard status,
                       @Reference(target = Slot.TARGET) EngineSwaps swaps, @Reference(target = Slot.TARGET) AnswerMemory answers) {
        this.config = config;
        this.status = status;
        this.swaps = swaps;
        this.answers = answers;
    }

    @Override
    public void report(MetricSink sink) {
        sink.gauge("etcd_server_version", "Which version is running: 1 with the label of this version.", 1, "server_version", config.compat().serverVersion());
        NodeStatus node = status.read();
        node.running().ifPresent(running -> sink.gauge("etcd_server_id", "The member's id: 1 with the label of this id.", 1,
                "server_id", MemberIds.hex(running.identity().memberId())));
        consensus(sink, node.running().flatMap(NodeStatus.Running::consensus));
        node.clusterVersion().ifPresent(version -> sink.gauge("etcd_cluster_version", "The version of the cluster: 1 with the label of this version.", 1,
                "cluster_version", version.replaceFirst("^(\\d+\\.\\d+)\\..*", "$1")));
        FeatureGate.of(config.compat(), config.flags()).forEach(gate -> sink.gauge("etcd_server_feature_enabled", "1 for a feature gate that is on.",
                flag(gate.enabled()), "name", gate.name(), "stage", gate.stage().name()));
        long quota = config.storage().quotaBytes();
        sink.gauge("etcd_server_quota_backend_bytes", "Backend quota in bytes; 0 without a quota.", quota == Long.MAX_VALUE ? 0 : quota);
        sink.gauge("tenon_heap_pool_bytes", "Heap that state, requests and responses take of their shared pool.", HeapAccount.totalBytes());
        sink.gauge("tenon_heap_pool_limit_bytes", "The size of that pool. When it is full, large requests and responses wait or are refused.",
                HeapAccount.poolBytes());
        sink.gauge("tenon_answer_memory_bytes", "Memory that large answers take now.", answers.takenBytes());
        sink.gauge("tenon_answer_memory_limit_bytes", "Memory that large answers may take together.", answers.limitBytes());
        sink.gauge("tenon_list_memory_bytes", "Memory that the lists of the keys of large answers take now.", answers.lists().takenBytes());
        sink.gauge("tenon_list_memory_limit_bytes", "Memory of lists from which further ranges wait.", answers.lists().limitBytes());
        sink.counter("tenon_answers_refused_total", "Answers that found no memory in time, or were too large for it.",
                answers.refusedCount() + answers.lists().refusedCount());
        swaps.progress().ifPresent(swap -> swap(sink, swap));
        problems(sink, status.problems());
    }

    /** Every kind has a series, so that an alert can tell a healthy member from a lost metric. */
    static void problems(MetricSink sink, List<Problem> problems) {
        for (Problem.Kind kind : Problem.Kind.values()) {
            sink.gauge("tenon_problems", "Problems of this member. The command diag describes them.",
                    problems.stream().filter(problem -> problem.kind() == kind).count(), "kind", kind.name().toLowerCase(Locale.ROOT));
        }
    }

    private static void consensus(MetricSink sink, Optional<ConsensusStatus> status) {
        sink.gauge("etcd_server_has_leader", "1 if a leader is known.", flag(status.filter(now -> now.leader() != 0).isPresent()));
        sink.gauge("etcd_server_is_leader", "1 if this member leads.", flag(status.filter(ConsensusStatus::isLeader).isPresent()));
        sink.gauge("etcd_server_is_learner", "1 if this member is a learner.", flag(status.filter(ConsensusStatus::learner).isPresent()));
        status.ifPresent(now -> {
            sink.gauge("etcd_server_proposals_committed_total", "Index of the last entry that is committed.", now.commit());
            sink.gauge("tenon_raft_term", "The term of the last election that this member knows of.", now.term());
        });
    }

    private static int flag(boolean set) {
        return set ? 1 : 0;
    }

    private static void swap(MetricSink sink, SwapProgress swap) {
        for (SwapPhase phase : SwapPhase.values()) {
            sink.gauge("tenon_swap_phase", "1 for the phase that the last swap of the storage engine is in.", phase == swap.phase() ? 1 : 0,
                    "from", swap.from(), "phase", phase.name().toLowerCase(Locale.ROOT), "to", swap.to());
        }
        sink.gauge("tenon_swap_copied_bytes", "Bytes of rows copied to the new storage engine.", swap.copied().bytes());
        sink.gauge("tenon_swap_verified_bytes", "Bytes of rows read back from the new storage engine.", swap.verified().bytes());
        sink.gauge("tenon_swap_spooled_bytes", "Bytes written since the copy began that wait for the new storage engine.", swap.spooled());
        sink.gauge("tenon_swap_elapsed_seconds", "How long the swap has taken.", swap.elapsed().toMillis() / 1000.0);
    }
}
