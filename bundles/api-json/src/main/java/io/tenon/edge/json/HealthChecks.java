package io.tenon.edge.json;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.ClientAddresses;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.consensus.Stall;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.Lack;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * The health checks of a node, for this bundle's endpoints. No check writes a log entry, and only the linearizable read needs another member: a liveness
 * probe that failed without a quorum would get healthy members restarted during a partition.
 */
@Component(service = {HealthChecks.class, MetricSource.class}, immediate = true) // Keeps its state while the listener is updated.
public final class HealthChecks implements MetricSource {

    /** How to read a key. */
    enum Read { LINEARIZABLE, SERIALIZABLE }

    private static final ByteString HEALTH_KEY = ByteString.copyFromUtf8("health");
    private static final String NOT_SERVING = "etcdserver: not ready to serve client requests";

    private final LocalHealth local;
    private final KeyValues keyValues;
    private final LeaderView leader;
    private final Outcomes health = new Outcomes();
    /** The outcomes since this bundle started, by endpoint and name, such as {@code readyz} and {@code data_corruption}. */
    private final Map<Key, Outcomes> checks = new ConcurrentSkipListMap<>(Comparator.comparing(Key::type).thenComparing(Key::name));
    /** Whether the client ports have opened. The ports of {@code --listen-metrics-urls} may open before them. */
    private volatile boolean serving;
    /** The reasons for which bundles keep the client ports closed. */
    private final List<Lack> delays = new CopyOnWriteArrayList<>();

    @Activate
    public HealthChecks(@Reference(target = Slot.TARGET) LocalHealth local, @Reference(target = Slot.TARGET) KeyValues keyValues,
                  @Reference(target = Slot.TARGET) LeaderView leader) {
        this.local = local;
        this.keyValues = keyValues;
        this.leader = leader;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindClientAddresses(ClientAddresses addresses) {
        serving = true;
    }

    @SuppressWarnings("unused") // Declarative Services calls it.
    void unbindClientAddresses(ClientAddresses addresses) {
        // The sockets stay open while the listener is updated, so the member still serves.
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindDelay(Lack delay) {
        delays.add(delay);
    }

    void unbindDelay(Lack delay) {
        delays.remove(delay);
    }

    private record Key(String type, String name) {
    }

    /** The results of one check. */
    private static final class Outcomes {
        private final LongAdder successes = new LongAdder();
        private final LongAdder failures = new LongAdder();
        private volatile boolean lastPassed;

        void add(boolean passed) {
            lastPassed = passed;
            (passed ? successes : failures).increment();
        }
    }

    /** Counts an answer of {@code /health}. */
    void countHealth(boolean passed) {
        health.add(passed);
    }

    /** @param type the endpoint, such as {@code readyz} */
    void countCheck(String type, String name, boolean passed) {
        checks.computeIfAbsent(new Key(type, name), first -> new Outcomes()).add(passed);
    }

    @Override
    public void report(MetricSink sink) {
        sink.counter("etcd_server_health_success", "Answers of /health that this member is healthy.", health.successes.sum());
        sink.counter("etcd_server_health_failures", "Answers of /health that this member is not healthy.", health.failures.sum());
        checks.forEach((key, outcomes) -> {
            sink.gauge("etcd_server_healthcheck", "1 if a check of /livez or /readyz passed the last time.", outcomes.lastPassed ? 1 : 0,
                    "name", key.name, "type", key.type);
            checks(sink, outcomes.successes.sum(), key, "success");
            checks(sink, outcomes.failures.sum(), key, "error");
        });
    }

    private static void checks(MetricSink sink, long count, Key key, String status) {
        if (count > 0) {
            sink.counter("etcd_server_healthchecks_total", "Checks of /livez and /readyz.", count, "name", key.name, "status", status, "type", key.type);
        }
    }

    boolean hasLeader() {
        return leader.hasLeader();
    }

    boolean isLearner() {
        return leader.isLearner();
    }

    /** Returns the alarms of the cluster that this member has applied. */
    List<AlarmMember> alarms() {
        return local.activeAlarms();
    }

    /** Reads a key, as a client would, and returns the text of an error. If the client lacks permissions, the node is still healthy. */
    CompletableFuture<Optional<String>> read(Read kind, Executor executor) {
        if (kind == Read.LINEARIZABLE && !serving) {
            return CompletableFuture.completedFuture(Optional.of(NOT_SERVING + delays.stream().findFirst().map(delay -> ": " + delay.reason()).orElse("")));
        }
        // A read needs neither the disk nor the watch loop, so it would succeed on a member whose writes or watches all hang.
        Optional<Stall.Cause> stall = kind == Read.LINEARIZABLE ? blockingStall() : Optional.empty();
        if (stall.isPresent()) {
            return CompletableFuture.completedFuture(Optional.of("etcdserver: request timed out, " + stall.get().text()));
        }
        var error = new CompletableFuture<Optional<String>>();
        var request = RangeRequest.newBuilder().setKey(HEALTH_KEY).setLimit(1).setSerializable(kind == Read.SERIALIZABLE).build();
        keyValues.range(request, new CallContext(executor, ""), Reply.of(executor, answer -> error.complete(Optional.empty()),
                refusal -> error.complete(isAboutRights(refusal) ? Optional.empty() : Optional.of(refusal.text()))));
        return error;
    }

    private Optional<Stall.Cause> blockingStall() {
        return local.isLogStalled() ? Optional.of(Stall.Cause.LOG) : local.stalls().stream().map(Stall::cause).filter(Stall.Cause::blocksRequests).findFirst();
    }

    /** The error if a part of this member hangs. Needs no other member. */
    Optional<String> hang() {
        return local.hang().map(Stall::text);
    }

    private static boolean isAboutRights(Refusal refusal) {
        return refusal.equals(Refusals.USER_NAME_IS_EMPTY) || refusal.equals(Refusals.PERMISSION_DENIED);
    }

    /** The error if a member has found that its data differs. */
    Optional<String> corruption() {
        return alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
                ? Optional.of("alarm activated: CORRUPT") : Optional.empty();
    }

    /** The text for a check that failed to run. */
    static String text(Throwable failure) {
        return String.valueOf(failure instanceof CompletionException wrapped ? wrapped.getCause().getMessage() : failure.getMessage());
    }
}
