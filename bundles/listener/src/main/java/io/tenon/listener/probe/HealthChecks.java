package io.tenon.listener.probe;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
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
import io.tenon.listener.http.HttpHandlers;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * The health checks of a node. No check writes a log entry, and only the linearizable read needs another member: a liveness probe
 * that failed without a quorum would get healthy members restarted during a partition.
 */
@Component(service = {HealthChecks.class, MetricSource.class}, immediate = true)
public final class HealthChecks implements MetricSource {
    /** The check that etcd lacks. */
    static final String PROGRESS = "progress";

    /** Returns the text of an error; the answer may be handled on the executor. */
    interface Check extends Function<Executor, CompletableFuture<Optional<String>>> {
    }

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
    /** The checks of {@code /livez}, "should this process be restarted?", and of {@code /readyz}, "should clients be sent to this member?". */
    private final Map<String, Map<String, Check>> byPath = Map.of(
            "/livez", Map.of("serializable_read", reading(Read.SERIALIZABLE), PROGRESS, _ -> CompletableFuture.completedFuture(hang())),
            "/readyz", Map.of("serializable_read", reading(Read.SERIALIZABLE), "linearizable_read", reading(Read.LINEARIZABLE),
                    "data_corruption", _ -> CompletableFuture.completedFuture(corruption()),
                    "non_learner", _ -> CompletableFuture.completedFuture(learner())));
    /** Whether the ports of {@code --listen-metrics-urls} are open, and the client ports are not yet. */
    private volatile boolean clientsWait;
    /** The reasons for which bundles keep the client ports closed. */
    private final List<Lack> delays = new CopyOnWriteArrayList<>();

    @Activate
    public HealthChecks(@Reference(target = Slot.TARGET) LocalHealth local, @Reference(target = Slot.TARGET) KeyValues keyValues,
                        @Reference(target = Slot.TARGET) LeaderView leader) {
        this.local = local;
        this.keyValues = keyValues;
        this.leader = leader;
    }

    /** Adds the probes before the ports open. They stay until the ports have closed, so an update of the listener fails no probe. */
    public void addTo(HttpHandlers http) {
        http.addHandler("/health", () -> new HealthHandler(this));
        byPath.forEach((path, named) -> List.of(path, path + "/*").forEach(served -> http.addHandler(served, () -> new ProbeHandler(path, named, this))));
    }

    /** The ports for probes open before the client ports. The member is not ready until {@link #onServing}. */
    public void onWaiting() {
        clientsWait = true;
    }

    /** The client ports have opened. */
    public void onServing() {
        clientsWait = false;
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

    /**
     * The check of {@code /health}: the alarms, then the leader, then the read of a key. The first failure is the reason.
     *
     * @param excluded the names of alarms that do not count
     */
    CompletableFuture<Optional<String>> health(Set<String> excluded, Read read, Executor executor) {
        Optional<String> alarm = local.activeAlarms().stream().map(AlarmMember::getAlarm).filter(type -> !excluded.contains(type.name()))
                .findFirst().map(HealthChecks::text);
        if (alarm.isPresent()) {
            return CompletableFuture.completedFuture(alarm);
        }
        if (read == Read.LINEARIZABLE && !leader.hasLeader()) {
            return CompletableFuture.completedFuture(Optional.of("RAFT NO LEADER"));
        }
        return read(read, executor).thenApply(error -> error.map(text -> "RANGE ERROR:" + text));
    }

    private Optional<String> learner() {
        return leader.isLearner() ? Optional.of("the local member is a learner") : Optional.empty();
    }

    private Check reading(Read kind) {
        return executor -> read(kind, executor).thenApply(error -> error.map(text -> "range error: " + text));
    }

    /** Reads a key, as a client would, and returns the text of an error. If the client lacks permissions, the node is still healthy. */
    private CompletableFuture<Optional<String>> read(Read kind, Executor executor) {
        if (kind == Read.LINEARIZABLE && clientsWait) {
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
    private Optional<String> hang() {
        return local.hang().map(Stall::text);
    }

    private static boolean isAboutRights(Refusal refusal) {
        return refusal.equals(Refusals.USER_NAME_IS_EMPTY) || refusal.equals(Refusals.PERMISSION_DENIED);
    }

    /** The error if a member has found that its data differs. */
    private Optional<String> corruption() {
        return local.activeAlarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
                ? Optional.of("alarm activated: CORRUPT") : Optional.empty();
    }

    private static String text(AlarmType alarm) {
        return switch (alarm) {
            case NOSPACE -> "ALARM NOSPACE";
            case CORRUPT -> "ALARM CORRUPT";
            case NONE, UNRECOGNIZED -> "ALARM UNKNOWN";
        };
    }

    /** The text for a check that failed to run. */
    static String text(Throwable failure) {
        return String.valueOf(failure instanceof CompletionException wrapped ? wrapped.getCause().getMessage() : failure.getMessage());
    }
}
