package io.tenon.edge.grpc.call;

import io.tenon.api.Refusal;
import io.tenon.api.config.Compat;
import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.Histogram.Unit;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.watch.WatchReply;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How long requests and messages of watches take, as etcd measures them since 3.7. Nothing is measured for earlier versions. Thread-safe. */
public final class CallTimes {
    /** Methods that etcd measures, and its names for them where they differ. */
    private static final Map<String, String> TYPES = Stream.concat(
            Stream.of("Range", "Put", "DeleteRange", "Txn", "LeaseGrant", "LeaseRevoke", "Alarm", "Authenticate", "AuthEnable", "AuthDisable", "AuthStatus")
                    .map(name -> Map.entry(name, name)),
            Stream.concat(Stream.of(Map.entry("Compact", "Compaction")),
                    Stream.of("UserAdd", "UserGet", "UserList", "UserDelete", "UserChangePassword", "UserGrantRole", "UserRevokeRole", "RoleAdd", "RoleGet",
                            "RoleList", "RoleDelete", "RoleGrantPermission", "RoleRevokePermission").map(name -> Map.entry(name, "Auth" + name))))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    private static final String LOOP = "etcd_debugging_server_watch_send_loop_";

    /** By method; empty if nothing is measured. */
    private final Map<String, Request> requests;
    private final Histogram events = times();
    private final Histogram eventsEach = times();
    private final Histogram control = times();
    private final Histogram progress = times();

    private record Request(String type, Histogram answered, Histogram refused) {

        /** Absent until the first, as etcd's. */
        void report(MetricSink sink, Histogram times, String success) {
            if (times.sum() > 0) {
                sink.histogram("etcd_server_request_duration_seconds", "How long a request takes, from its arrival to its answer.", times,
                        "success", success, "type", type);
            }
        }
    }

    CallTimes(Compat compat) {
        requests = compat.atLeast(Compat.V3_7)
                ? TYPES.keySet().stream().collect(Collectors.toUnmodifiableMap(Function.identity(), name -> new Request(TYPES.get(name), times(), times())))
                : Map.of();
    }

    private static Histogram times() {
        return Histogram.doubling(Unit.SECONDS, 0.001, 14);
    }

    void answered(String method, Optional<Refusal> refusal, long tookNanos) {
        if (!requests.isEmpty() && requests.containsKey(method)) {
            Request request = requests.get(method);
            (refusal.isPresent() ? request.refused : request.answered).record(tookNanos);
        }
    }

    /** The time for {@link #sent}. */
    public long beginSending() {
        return requests.isEmpty() ? 0 : System.nanoTime();
    }

    /** A message of a watch was handed to the transport. */
    public void sent(WatchReply reply, int eventCount, long startNanos) {
        if (requests.isEmpty()) {
            return;
        }
        long tookNanos = System.nanoTime() - startNanos;
        switch (reply.kind()) {
            case EVENTS -> {
                events.record(tookNanos);
                eventsEach.record(tookNanos / Math.max(1, eventCount));
            }
            case CREATED, CANCELED, REFUSED -> control.record(tookNanos);
            case PROGRESS -> progress.record(tookNanos);
        }
    }

    void report(MetricSink sink) {
        if (requests.isEmpty()) {
            return;
        }
        for (Request request : requests.values()) {
            request.report(sink, request.answered, "true");
            request.report(sink, request.refused, "false");
        }
        sink.histogram(LOOP + "watch_stream_duration_seconds", "How long it takes to send a message with events.", events);
        sink.histogram(LOOP + "watch_stream_duration_per_event_seconds", "The same, for each event of the message.", eventsEach);
        sink.histogram(LOOP + "control_stream_duration_seconds", "How long it takes to send a message about the watcher itself.", control);
        sink.histogram(LOOP + "progress_duration_seconds", "How long it takes to send a message about progress.", progress);
    }
}
