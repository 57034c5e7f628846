package io.tenon.listener.grpc;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.grpc.call.NodeCalls;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC services that are registered at the moment. Lookups read an immutable table; of two services with the same name, the first serves until it goes.
 * Calls of unknown methods get the error texts of etcd's server.
 */
public final class ServiceRegistry extends HandlerRegistry implements NodeCalls, MetricSource {

    /**
     * @param source  the service that registered it, or the definition itself
     * @param streams its open streams, which end with it
     */
    private record Entry(Object source, ServerServiceDefinition definition, CallTracker streams) {

        String name() {
            return definition.getServiceDescriptor().getName();
        }
    }

    /** Everything a lookup needs, replaced as a whole. */
    private record Table(Map<String, ServerMethodDefinition<?, ?>> methods, Map<String, ServerServiceDefinition> services) {
    }

    private static final Logger LOG = LoggerFactory.getLogger(ServiceRegistry.class);
    /** Limit for ending the calls of a service that goes; new calls wait equally long. */
    private static final Duration LONGEST_GOODBYE = Duration.ofMillis(250);

    private final CallCounts counts;
    private final CallStreamFinder calls;
    private final List<Entry> entries = new ArrayList<>();
    private final List<ServerInterceptor> interceptors = new ArrayList<>();
    /** Unary calls of all services: such a call may outlive its service, and ends with the ports at the latest. */
    private final CallTracker single;
    private final WaitingCalls waiting;
    private final Duration goodbyeTimeout;
    private volatile Table table = new Table(Map.of(), Map.of());

    public ServiceRegistry() {
        this(WaitingCalls.LONGEST_WAIT, CallCounts.Detail.BASIC);
    }

    /** @param longestWait limit for calls that wait for a service that was removed */
    public ServiceRegistry(Duration longestWait, CallCounts.Detail detail) {
        this(longestWait, LONGEST_GOODBYE, detail);
    }

    /** @param goodbyeTimeout replaces {@link #LONGEST_GOODBYE} */
    public ServiceRegistry(Duration longestWait, Duration goodbyeTimeout, CallCounts.Detail detail) {
        this.goodbyeTimeout = goodbyeTimeout;
        counts = new CallCounts(detail);
        calls = new CallStreamFinder(counts);
        single = new CallTracker(calls);
        waiting = new WaitingCalls(longestWait, this::find, calls);
    }

    @Override
    public void report(MetricSink sink) {
        counts.report(sink);
        sink.gauge("tenon_calls_waiting", "Calls that wait for their service's bundle.", waiting.count());
    }

    /** It has to see the streams of every connection. */
    public CallStreamFinder calls() {
        return calls;
    }

    /** Serves the methods of a service from now on. */
    public void addService(BindableService service) {
        addService(service, service.bindService());
    }

    public void addService(ServerServiceDefinition definition) {
        addService(definition, definition);
    }

    /** @param source the object by which the service is removed */
    public void addService(Object source, ServerServiceDefinition definition) {
        add(new Entry(source, definition, new CallTracker(calls)));
    }

    private void add(Entry entry) {
        synchronized (this) {
            entries.add(entry);
            rebuild();
        }
        waiting.back(entry.name());
    }

    /** Calls that begin from now on pass this interceptor, on their event loop. */
    public synchronized void addInterceptor(ServerInterceptor interceptor) {
        interceptors.add(interceptor);
        rebuild();
    }

    /** Calls that have begun keep what the interceptor has wrapped around them. */
    public synchronized void removeInterceptor(ServerInterceptor interceptor) {
        interceptors.remove(interceptor);
        rebuild();
    }

    /**
     * Removes a service. Its open streams end with this status, unary calls that have begun are answered, and new calls wait for a successor. Returns when no
     * call uses the service any more, but after {@link #LONGEST_GOODBYE} at the latest; calls that take longer are left to the service. Must not be called on
     * an event loop.
     *
     * @param settle returns when each event loop has finished its current task: calls that had found their method have then begun
     */
    public void removeService(Object source, Status status, Runnable settle) {
        List<Entry> gone = takeOut(source);
        settle.run();
        gone.forEach(entry -> entry.streams.endAll(status));
        long untilNanos = System.nanoTime() + goodbyeTimeout.toNanos();
        try {
            for (Entry entry : gone) {
                if (!entry.streams.awaitNone(entry, untilNanos) || !single.awaitNone(entry, untilNanos)) {
                    LOG.info("service removed before all its calls were answered service={}", entry.name());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends all calls that wait for a service with this status. */
    public void endWaiting(Status status) {
        waiting.endAll(status);
    }

    /** Ends the open streams of every service, and the calls that may wait for a lock or an election. */
    public void endStreams(Status status) {
        trackers().forEach(tracker -> tracker.endLongCalls(status));
    }

    /** True while a call that {@link #endStreams} does not end waits for its answer. */
    public boolean hasShortCalls() {
        return trackers().stream().anyMatch(CallTracker::hasShortCalls);
    }

    /** Ends every open call, including those of removed services. */
    public void endCalls(Status status) {
        trackers().forEach(tracker -> tracker.endAll(status));
    }

    private synchronized List<CallTracker> trackers() {
        return Stream.concat(entries.stream().map(Entry::streams), Stream.of(single)).toList();
    }

    private synchronized List<Entry> takeOut(Object source) {
        var gone = entries.stream().filter(entry -> entry.source == source).toList();
        entries.removeAll(gone);
        // Before its methods are removed, so that no call finds the service unknown.
        gone.stream().map(Entry::name).filter(name -> entries.stream().noneMatch(other -> other.name().equals(name))).forEach(waiting::gone);
        rebuild();
        return gone;
    }

    private void rebuild() {
        var methods = new HashMap<String, ServerMethodDefinition<?, ?>>();
        var services = new HashMap<String, ServerServiceDefinition>();
        for (Entry entry : entries) {
            if (services.putIfAbsent(entry.name(), entry.definition) == null) {
                for (ServerMethodDefinition<?, ?> method : entry.definition.getMethods()) {
                    methods.put(method.getMethodDescriptor().getFullMethodName(), gate(entry, method)
                            .guard(entry, intercepted(method), counts.of(method.getMethodDescriptor())));
                }
            }
        }
        table = new Table(methods, services);
    }

    private <Q, A> ServerMethodDefinition<Q, A> intercepted(ServerMethodDefinition<Q, A> method) {
        ServerCallHandler<Q, A> handler = method.getServerCallHandler();
        for (ServerInterceptor interceptor : interceptors) {
            ServerCallHandler<Q, A> next = handler;
            handler = (call, headers) -> interceptor.interceptCall(call, headers, next);
        }
        return method.withServerCallHandler(handler);
    }

    private CallTracker gate(Entry entry, ServerMethodDefinition<?, ?> method) {
        return switch (method.getMethodDescriptor().getType()) {
            case UNARY, UNKNOWN -> single; // an unknown type answers once, too, but perhaps in pieces
            case CLIENT_STREAMING, SERVER_STREAMING, BIDI_STREAMING -> entry.streams;
        };
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return List.copyOf(table.services.values());
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String methodName, String authority) {
        ServerMethodDefinition<?, ?> method = table.methods.get(methodName);
        return method != null ? method : lookAgain(methodName);
    }

    @Override
    public void begin(ServerCall<InputStream, InputStream> call, Metadata headers, Consumer<ServerCall.Listener<InputStream>> served) {
        UntypedCalls.serve(lookupMethod(call.getMethodDescriptor().getFullMethodName(), null), call, headers, served);
    }

    /** The service may have come back after the lookup failed, and before calls stopped waiting for it. */
    private ServerMethodDefinition<?, ?> lookAgain(String methodName) {
        return waiting.find(methodName).or(() -> find(methodName)).orElseGet(() -> unknown(methodName, table));
    }

    private Optional<ServerMethodDefinition<?, ?>> find(String methodName) {
        return Optional.ofNullable(table.methods.get(methodName));
    }

    private static ServerMethodDefinition<?, ?> unknown(String methodName, Table now) {
        int slash = methodName.lastIndexOf('/');
        String service = methodName.substring(0, Math.max(0, slash));
        String text = slash < 0 ? "malformed method name: \"/" + methodName + "\""
                : now.services.containsKey(service) ? "unknown method " + methodName.substring(slash + 1) + " for service " + service
                : "unknown service " + service;
        return UntypedCalls.method(methodName, (call, headers) -> {
            call.close(Status.UNIMPLEMENTED.withDescription(text), new Metadata());
            return new ServerCall.Listener<>() {
            };
        });
    }
}
