package io.tenon.edge.grpc.call;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenon.api.CallContext;
import io.tenon.api.LogPace;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SlowWarnings;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.call.CertificateName;
import io.tenon.grpc.call.ClientToken;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shared by all calls: refusals, the way to the event loops, and the status of a refusal. Only for this bundle's services. */
@Component(service = {CallServices.class, MetricSource.class})
public final class CallServices implements MetricSource, RequestParser.Memory {
    /** Time for open calls to end when this bundle goes. */
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Metadata.Key<String> HAS_LEADER = ascii("hasleader");
    /** Set by the JSON gateway of etcd, whose certificate says nothing about the user of a request (CVE-2018-16886). */
    private static final Metadata.Key<String> FROM_GATEWAY = ascii("grpcgateway-accept");

    private static final Logger LOG = LoggerFactory.getLogger(CallServices.class);

    private final HealthStatus healthStatus = new HealthStatus();
    private final LogPace pace = new LogPace();
    private volatile SlowLimit slowLimit = new SlowLimit("", 0);
    private final CallTimes times;
    private final Map<EventExecutor, EventLoopQueue> loopQueues = new ConcurrentHashMap<>();
    private final EventLoopQueue.Memory loopMemory = new EventLoopQueue.Memory();
    private final Function<EventExecutor, EventLoopQueue> newLoopQueue = loop -> new EventLoopQueue(loop, loopMemory);
    private final NodeConfig config;
    private final Cluster cluster;
    private final LeaderView leader;
    private final Gate gate;
    private final RequestMemory requests;
    private final ClientCalls filters;
    /** Stays true once the cluster version is known, as in etcd. */
    private volatile boolean capable;

    @Activate
    public CallServices(@Reference NodeConfig config, @Reference(target = Slot.TARGET) Cluster cluster,
                 @Reference(target = Slot.TARGET) LeaderView leader, @Reference(target = Slot.TARGET) Gate gate,
                 @Reference(target = Slot.TARGET) RequestMemory requests, @Reference(target = Slot.TARGET) ClientCalls filters) {
        this.config = config;
        this.cluster = cluster;
        this.leader = leader;
        this.gate = gate;
        times = new CallTimes(config.compat());
        this.requests = requests;
        this.filters = filters;
    }

    /** The text of the flag is parsed only when it has changed. */
    private long warnNanos() {
        String text = config.flags().get("warning-unary-request-duration");
        SlowLimit known = slowLimit;
        if (!known.text.equals(text)) {
            known = new SlowLimit(text, SlowWarnings.of(config.flags()).call().toNanos());
            slowLimit = known;
        }
        return known.nanos;
    }

    private record SlowLimit(String text, long nanos) {
    }

    public NodeConfig config() {
        return config;
    }

    /** The status for health checks. */
    public HealthStatus serving() {
        return healthStatus;
    }

    public LeaderView leader() {
        return leader;
    }

    /** Every call has to pass this gate. */
    public Gate gate() {
        return gate;
    }

    /** Every request passes the filters after the gate. */
    public ClientCalls filters() {
        return filters;
    }

    public CallTimes times() {
        return times;
    }

    @Override
    public void report(MetricSink sink) {
        times.report(sink);
    }

    /** The memory of large requests. */
    RequestMemory requests() {
        return requests;
    }

    /** For a request of a stream, which is parsed, passed on and forgotten at once: its objects only have to fit now. */
    @Override
    public boolean hold(int messageBytes, long objectBytes) {
        if (objectBytes == 0) {
            return true;
        }
        RequestMemory.Share moment = requests.share(() -> { });
        boolean fits = moment.take(objectBytes);
        moment.release();
        return fits;
    }

    public Duration electionTimeout() {
        return config.timing().election();
    }

    /**
     * Asks the gate to admit a call. Called on its event loop.
     *
     * @param enter  called on the event loop, at once if there is nothing to wait for
     * @param refuse called on any thread
     */
    public void admit(CallContext context, Demand demand, Consumer<Admission> enter, Consumer<Refusal> refuse) {
        EventLoopQueue loopQueue = loopQueue();
        gate.admit(demand, context, new Reply<>() {
            @Override
            public void accept(Admission admission) {
                if (loopQueue.loop().inEventLoop()) {
                    enter.accept(admission);
                } else {
                    loopQueue.execute(() -> enter.accept(admission), () -> refuse.accept(Refusals.SERVER_STOPPED));
                }
            }

            @Override
            public void refuse(Refusal refusal) {
                refuse.accept(refusal);
            }
        });
    }

    /** Returns the queue of the current event loop. */
    public EventLoopQueue loopQueue() {
        EventExecutor loop = ThreadExecutorMap.currentExecutor();
        EventLoopQueue loopQueue = loopQueues.get(loop);
        return loopQueue != null ? loopQueue : newQueue(loop);
    }

    /** The client ports have event loops of their own, which end with them. */
    private EventLoopQueue newQueue(EventExecutor loop) {
        loopQueues.keySet().removeIf(EventExecutor::isTerminated);
        return loopQueues.computeIfAbsent(loop, newLoopQueue);
    }

    /** Why calls with these headers are refused now, if they are; independent of the request. */
    Optional<Refusal> refusal(Metadata headers) {
        if (!capable) {
            capable = cluster.clusterVersion().isPresent();
            if (!capable) {
                return Optional.of(Refusals.NOT_CAPABLE);
            }
        }
        return requiresLeader(headers) && !leader.hasLeader() ? Optional.of(Refusals.NO_LEADER) : Optional.empty();
    }

    public static boolean requiresLeader(Metadata headers) {
        return "true".equals(headers.get(HAS_LEADER));
    }

    public boolean isLearner() {
        return leader.isLearner();
    }

    /** The context of a call that has just begun, with its client's token and the name in its certificate, if certificates log clients in. */
    public static CallContext context(EventLoopQueue loopQueue, Attributes attributes, Metadata headers) {
        CallContext context = loopQueue.context(ClientToken.of(headers));
        String name = attributes.get(CertificateName.KEY);
        return name == null || headers.containsKey(FROM_GATEWAY) ? context : context.certified(name);
    }

    public Status status(Refusal refusal) {
        var code = config.compat().atLeast(Compat.V3_6) ? refusal.codeFrom36() : refusal.code();
        return Status.fromCodeValue(code.number()).withDescription(refusal.text());
    }

    /** Logs a call that took too long from the request to the answer, with the message and the field names of etcd. Thread-safe. */
    void answered(ServerCall<?, ?> call, long tookNanos) {
        long warnNanos = warnNanos();
        if (tookNanos > warnNanos) {
            pace.pass(System.nanoTime()).ifPresent(leftOut -> LOG.atWarn()
                    .addKeyValue("time spent", TimeUnit.NANOSECONDS.toMillis(tookNanos) + "ms")
                    .addKeyValue("response type", "/" + call.getMethodDescriptor().getFullMethodName())
                    .addKeyValue("expected-duration", TimeUnit.NANOSECONDS.toMillis(warnNanos) + "ms")
                    .addKeyValue("left-out", leftOut).log("request stats"));
        }
    }

    /** Waits until open calls are answered, for a bounded time; the client ports have already ended the streams. */
    @Deactivate
    public void drain() {
        long deadlineNanos = System.nanoTime() + DRAIN_NANOS;
        while (!loopQueues.values().stream().allMatch(EventLoopQueue::isIdle) && System.nanoTime() < deadlineNanos) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        loadAnswerClasses();
    }

    /** A call that a filter delays for longer is still answered by this version of the bundle, which can load none of its classes once it is replaced. */
    private static void loadAnswerClasses() {
        int loaded = Stream.of(UnaryCall.class, ObservedRequest.class, EventLoopQueue.class, Demands.class, CallTimes.class, ResponseWriter.class,
                RangeResponseWriter.class, LongAnswerSender.class, RangePagesSender.class).mapToInt(host -> host.getNestMembers().length).sum();
        LOG.debug("classes loaded for the calls that outlast this bundle count={}", loaded);
    }

    private static Metadata.Key<String> ascii(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
