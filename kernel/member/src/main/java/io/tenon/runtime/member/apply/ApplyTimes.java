package io.tenon.runtime.member.apply;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.Histogram.Unit;
import io.tenon.api.metrics.MetricSink;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How long the state machines take for an entry, by the name that etcd gives its operation. Recorded by the apply loop; any thread reads. */
public final class ApplyTimes {
    /** What etcd 3.5 calls entries about the cluster. */
    private static final String UNNAMED = "unknown";
    /** A log may have others, whose number must not grow. */
    private static final List<String> V2_METHODS = List.of("PUT", "DELETE", "POST", "QGET", "SYNC");

    private final Operation[] kinds = Stream.of(RequestKind.values()).map(kind -> new Operation(camelCase(kind.name()), "v3")).toArray(Operation[]::new);
    private final Operation unnamed = new Operation(UNNAMED, "v3");
    /** By the field of their body, of which there are a few. */
    private final Map<String, Operation> ofAuth = new ConcurrentSkipListMap<>();
    private final Map<String, Operation> ofV2 = V2_METHODS.stream().collect(Collectors.toMap(method -> method, method -> new Operation(method, "v2")));
    private final Operation otherOfV2 = new Operation(UNNAMED, "v2");

    /**
     * @param accepted entries that had their effect
     * @param refused  entries that a machine refused, which changed nothing
     */
    private record Operation(String name, String version, Histogram accepted, Histogram refused) {

        Operation(String name, String version) {
            this(name, version, Histogram.doubling(Unit.SECONDS, 0.0001, 20), Histogram.doubling(Unit.SECONDS, 0.0001, 20));
        }

        void report(MetricSink sink) {
            report(sink, accepted, "true");
            report(sink, refused, "false");
        }

        /** Absent until the first entry, as etcd's. */
        private void report(MetricSink sink, Histogram times, String success) {
            if (times.sum() > 0) {
                sink.histogram("etcd_server_apply_duration_seconds", "How long an entry took to apply.", times, "op", name, "success", success,
                        "version", version);
            }
        }
    }

    void record(RequestKind kind, InternalRaftRequest request, Object answer, long nanos) {
        Operation operation = switch (kind) {
            case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM -> kinds[kind.ordinal()];
            case CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET -> unnamed;
            case AUTH -> ofAuth.computeIfAbsent(body(request), name -> new Operation(name, "v3"));
            case V2 -> ofV2.getOrDefault(request.getV2().getMethod(), otherOfV2);
        };
        // A compaction that was done before is a success in etcd's metric.
        boolean refused = answer instanceof Refusal && !answer.equals(Refusals.COMPACTED);
        (refused ? operation.refused : operation.accepted).record(nanos);
    }

    /** {@code AuthUserAdd} for a request with the field {@code auth_user_add}. */
    private static String body(InternalRaftRequest request) {
        return request.getAllFields().keySet().stream().map(field -> field.getName()).filter(name -> name.startsWith("auth")).findFirst()
                .map(ApplyTimes::camelCase).orElse(UNNAMED);
    }

    /** {@code DeleteRange} for {@code DELETE_RANGE}. */
    private static String camelCase(String name) {
        return Stream.of(name.split("_")).map(word -> word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }

    /** Reports the operations that were applied. Thread-safe. */
    public void report(MetricSink sink) {
        Stream.of(List.of(kinds), List.of(unnamed), ofAuth.values(), ofV2.values(), List.of(otherOfV2)).flatMap(operations -> operations.stream())
                .forEach(operation -> operation.report(sink));
    }
}
