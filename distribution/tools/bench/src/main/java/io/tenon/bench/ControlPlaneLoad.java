package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.tenon.bench.ControlPlaneTimes.Kind;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What three API servers of a large Kubernetes cluster ask of one etcd cluster. One thread sends, except for {@link #listPods}; answers arrive on the event
 * loops of the clients.
 */
final class ControlPlaneLoad implements AutoCloseable {
    /** The order of the requests, which repeats: at full load, 500 node leases, 400 pods, 400 gets and 200 events a second. */
    private static final List<Kind> MIX = List.of(Kind.NODE_LEASE, Kind.POD, Kind.GET, Kind.NODE_LEASE, Kind.POD, Kind.GET, Kind.EVENT, Kind.NODE_LEASE,
            Kind.POD, Kind.GET, Kind.NODE_LEASE, Kind.POD, Kind.GET, Kind.EVENT, Kind.NODE_LEASE);
    private static final int FULL_RATE = 1_500;
    private static final int NODE_LEASE_BYTES = 869;
    private static final int EVENT_BYTES = 1_024;
    private static final int EVENT_TTL_SECONDS = 3_660;
    private static final int EVENTS_OF_A_LEASE = 1_000;
    private static final int CREATES_IN_FLIGHT = 64;
    /** Bounds the generator's memory while a server stalls. Further requests fail without being sent. */
    private static final int MAX_IN_FLIGHT = 10_000;
    private static final long ANSWER_TIMEOUT_SECONDS = 120;
    /** In the place of an object's revision while its update is open. */
    private static final long UPDATING = -1;
    /** By this key, undo recognizes a store of Kubernetes, and does more work at each compaction. */
    private static final ByteString DEFAULT_NAMESPACE = ByteString.copyFromUtf8("/registry/namespaces/default");
    private static final String DEFAULT_NAMESPACE_JSON = "{\"apiVersion\":\"v1\",\"kind\":\"Namespace\",\"metadata\":{\"name\":\"default\"}}";
    private static final MethodDescriptor<byte[], byte[]> GRANT = RawMethods.of(MethodType.UNARY, "Lease/LeaseGrant");
    private static final MethodDescriptor<byte[], byte[]> COMPACT = RawMethods.of(MethodType.UNARY, "KV/Compact");

    private final ControlPlaneOptions options;
    private final LoadOptions access;
    private final Resource nodeLeases;
    private final Resource pods;
    private final Resource events;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicLong compactionClaims = new AtomicLong();
    private volatile ControlPlaneTimes times = new ControlPlaneTimes();
    private volatile long eventLease;
    /** The revision of the last claim, to which the next round compacts; 0 before the first. */
    private volatile long claimedRevision;
    private boolean compacting = true;
    private long sent;
    private long eventsSent;

    /** @param revisions the mod revision of each object, as the API servers know it */
    private record Resource(ResourceClient client, ObjectValues values, AtomicLongArray revisions) {
    }

    /** @param access the endpoints, certificates and user */
    ControlPlaneLoad(ControlPlaneOptions options, LoadOptions access) {
        this.options = options;
        this.access = access;
        nodeLeases = resource("leases", NODE_LEASE_BYTES, options.nodes);
        pods = resource("pods", options.podBytes, options.pods);
        events = resource("events", EVENT_BYTES, 0);
    }

    /** Goes on with the objects of a load that has ended, on new connections. */
    ControlPlaneLoad(ControlPlaneLoad before) {
        this(before, before.access);
    }

    /** As {@link #ControlPlaneLoad(ControlPlaneLoad)}, with other endpoints. */
    ControlPlaneLoad(ControlPlaneLoad before, LoadOptions access) {
        this(before.options, access);
        copyRevisions(before.nodeLeases, nodeLeases);
        copyRevisions(before.pods, pods);
        eventsSent = before.eventsSent;
        eventLease = before.eventLease;
    }

    private static void copyRevisions(Resource from, Resource to) {
        for (int object = 0; object < from.revisions.length(); object++) {
            to.revisions.set(object, from.revisions.get(object));
        }
    }

    private Resource resource(String name, int valueBytes, int objects) {
        return new Resource(new ResourceClient(name, access), new ObjectValues(valueBytes), new AtomicLongArray(objects));
    }

    List<ResourceClient> clients() {
        return List.of(nodeLeases.client, pods.client, events.client);
    }

    /** Creates all node leases and pods as fast as the cluster takes them. */
    void create() throws InterruptedException {
        Semaphore open = new Semaphore(CREATES_IN_FLIGHT);
        RunProgress progress = RunProgress.start(System.nanoTime(), 0);
        int done = 0;
        call(TxnMixedCommand.TXN, StorageRequests.create(DEFAULT_NAMESPACE, ByteString.copyFromUtf8(DEFAULT_NAMESPACE_JSON), 0), _ -> { });
        for (Resource resource : List.of(nodeLeases, pods)) {
            for (int number = 0; number < resource.revisions.length() && times.failures().isEmpty(); number++) {
                int object = number;
                acquire(open, 1);
                byte[] request = StorageRequests.create(resource.client.key(object), resource.values.next(System.nanoTime()), 0);
                Connections.call(resource.client.nextChannel(), TxnMixedCommand.TXN, request, (status, message) -> {
                    if (status.isOk()) {
                        resource.revisions.set(object, StorageRequests.parse(TxnResponse.parser(), message).getHeader().getRevision());
                    } else {
                        times.fail(status.getCode() + ": " + status.getDescription());
                    }
                    open.release();
                });
                int created = ++done;
                progress.show(System.nanoTime(), done, () -> String.format("%,d of %,d objects created", created, options.nodes + options.pods));
            }
        }
        acquire(open, CREATES_IN_FLIGHT);
        progress.end();
        if (!times.failures().isEmpty()) {
            throw new IllegalStateException("creating the objects failed: " + times.failures());
        }
    }

    private static void acquire(Semaphore permits, int count) throws InterruptedException {
        if (!permits.tryAcquire(count, ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the cluster did not answer within " + ANSWER_TIMEOUT_SECONDS + " s");
        }
    }

    /** Opens all watchers. Called once, after {@link #create}. */
    void watch() throws InterruptedException {
        for (ResourceClient client : clients()) {
            client.watch(() -> times);
        }
    }

    ControlPlaneTimes runFor(int seconds) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return runUntil(() -> System.nanoTime() - endNanos >= 0);
    }

    /** Sends the mix at its planned times until the condition holds, and waits for all answers and events. */
    ControlPlaneTimes runUntil(BooleanSupplier end) throws InterruptedException {
        return runUntil(end, new ControlPlaneTimes());
    }

    /** As {@link #runUntil(BooleanSupplier)}, recorded in the given object. */
    ControlPlaneTimes runUntil(BooleanSupplier end, ControlPlaneTimes into) throws InterruptedException {
        times = into;
        double perSecond = FULL_RATE * options.load;
        long startNanos = System.nanoTime();
        RunProgress progress = RunProgress.start(startNanos, sent);
        for (long number = 0; !end.getAsBoolean(); number++) {
            long plannedNanos = startNanos + (long) (number * 1e9 / perSecond);
            for (long left = plannedNanos - System.nanoTime(); left > 0; left = plannedNanos - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            sendNext(plannedNanos);
            progress.show(plannedNanos, sent, () -> TimeUnit.NANOSECONDS.toSeconds(plannedNanos - startNanos) + " s of load");
        }
        progress.end();
        return finish();
    }

    /** Sends this many requests of the mix as fast as the cluster answers, with at most {@code open} at a time, and waits for all answers and events. */
    ControlPlaneTimes run(long requests, int open) throws InterruptedException {
        times = new ControlPlaneTimes();
        RunProgress progress = RunProgress.start(System.nanoTime(), sent);
        long end = sent + requests;
        while (sent < end) {
            acquire(inFlight, MAX_IN_FLIGHT - open + 1);
            inFlight.release(MAX_IN_FLIGHT - open + 1);
            sendNext(System.nanoTime());
            progress.show(System.nanoTime(), sent, () -> String.format("%,d requests to go", end - sent));
        }
        progress.end();
        return finish();
    }

    private void sendNext(long plannedNanos) {
        if (compacting && sent % Math.max(1, (long) (FULL_RATE * options.load * options.compactionSeconds)) == 0) {
            compact();
        }
        send(MIX.get((int) (sent++ % MIX.size())), plannedNanos);
    }

    private ControlPlaneTimes finish() throws InterruptedException {
        acquire(inFlight, MAX_IN_FLIGHT);
        inFlight.release(MAX_IN_FLIGHT);
        awaitEvents();
        return times;
    }

    private void awaitEvents() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(ANSWER_TIMEOUT_SECONDS);
        for (ResourceClient client : clients()) {
            while (client.missingEvents() > 0 && System.nanoTime() - deadlineNanos < 0) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            if (client.missingEvents() > 0) {
                times.fail("watchers of " + client.prefix() + " did not get " + client.missingEvents() + " events");
            }
        }
    }

    private void send(Kind kind, long plannedNanos) {
        if (!inFlight.tryAcquire()) {
            times.fail(kind.title() + ": not sent, because " + MAX_IN_FLIGHT + " requests are open");
            return;
        }
        Consumer<Status> done = status -> {
            times.record(kind, status, plannedNanos);
            inFlight.release();
        };
        switch (kind) {
            // Nodes renew their leases in turn.
            case NODE_LEASE -> update(nodeLeases, (int) (sent / 3 % options.nodes), plannedNanos, done);
            case POD -> update(pods, random.nextInt(options.pods), plannedNanos, done);
            case GET -> Connections.call(pods.client.nextChannel(), RangeCommand.RANGE, StorageRequests.get(pods.client.key(random.nextInt(options.pods))),
                    (status, _) -> done.accept(status));
            case EVENT -> createEvent(plannedNanos, done);
            case WATCH -> throw new IllegalArgumentException("a watch is no request of the mix");
        }
    }

    /** Updates the first object from this one on that has no open update. */
    private void update(Resource resource, int first, long plannedNanos, Consumer<Status> done) {
        for (int tried = 0; tried < resource.revisions.length(); tried++) {
            int object = (first + tried) % resource.revisions.length();
            long known = resource.revisions.getAndSet(object, UPDATING);
            if (known != UPDATING) {
                byte[] request = StorageRequests.update(resource.client.key(object), resource.values.next(plannedNanos), known);
                Connections.call(resource.client.nextChannel(), TxnMixedCommand.TXN, request, (status, message) -> {
                    resource.revisions.set(object, status.isOk() ? revisionAfter(resource, message) : known);
                    done.accept(status);
                });
                return;
            }
        }
        done.accept(Status.ABORTED.withDescription("not sent, because every object has an open update"));
    }

    /** The guard of an update fails only if an earlier one has timed out and was applied. The answer then has the object. */
    private static long revisionAfter(Resource resource, byte[] message) {
        TxnResponse response = StorageRequests.parse(TxnResponse.parser(), message);
        if (!response.getSucceeded()) {
            return response.getResponses(0).getResponseRange().getKvs(0).getModRevision();
        }
        resource.client.written();
        return response.getHeader().getRevision();
    }

    private void createEvent(long plannedNanos, Consumer<Status> done) {
        long number = eventsSent++;
        if (number % EVENTS_OF_A_LEASE == 0) {
            call(GRANT, LeaseGrantRequest.newBuilder().setTTL(EVENT_TTL_SECONDS).build().toByteArray(),
                    message -> eventLease = StorageRequests.parse(LeaseGrantResponse.parser(), message).getID());
        }
        byte[] request = StorageRequests.create(events.client.key(number), events.values.next(plannedNanos), eventLease);
        Connections.call(events.client.nextChannel(), TxnMixedCommand.TXN, request, (status, _) -> {
            if (status.isOk()) {
                events.client.written();
            }
            done.accept(status);
        });
    }

    /** As kube-apiserver does, this compacts to the revision of the round before. */
    private void compact() {
        long revision = claimedRevision;
        call(TxnMixedCommand.TXN, StorageRequests.claimCompaction(compactionClaims.get(), revision), message -> {
            TxnResponse claim = StorageRequests.parse(TxnResponse.parser(), message);
            if (!claim.getSucceeded()) {
                compactionClaims.set(claim.getResponses(0).getResponseRange().getKvs(0).getVersion());
                return;
            }
            compactionClaims.incrementAndGet();
            claimedRevision = claim.getHeader().getRevision();
            if (revision > 0) {
                call(COMPACT, CompactionRequest.newBuilder().setRevision(revision).build().toByteArray(), _ -> { });
            }
        });
    }

    /** A request whose latency is not measured. */
    private void call(MethodDescriptor<byte[], byte[]> method, byte[] request, Consumer<byte[]> answered) {
        Connections.call(events.client.nextChannel(), method, request, (status, message) -> {
            if (status.isOk()) {
                answered.accept(message);
            } else {
                times.fail(method.getBareMethodName() + ": " + status.getCode() + ": " + status.getDescription());
            }
        });
    }

    /** Reads all pods in pages at one revision, as an API server that starts. Blocks; called on another thread than the load. */
    void listPods() {
        try (Connections connection = new Connections(access)) {
            ByteString from = ByteString.copyFromUtf8(pods.client.prefix());
            long revision = 0;
            int listed = 0;
            for (boolean more = true; more;) {
                ListPage page = ClientCalls.blockingUnaryCall(connection.channel(0), ListPage.RANGE,
                        CallOptions.DEFAULT.withDeadlineAfter(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS),
                        StorageRequests.page(pods.client.prefix(), from, revision));
                revision = revision == 0 ? page.revision() : revision;
                listed += page.keys();
                more = page.more();
                from = page.lastKey().concat(ByteString.copyFrom(new byte[1]));
            }
            if (listed != options.pods) {
                throw new IllegalStateException("the list has " + listed + " of " + options.pods + " pods");
            }
        }
    }

    /** A list may take longer than the shortened interval of compactions, and would then lose its revision. */
    void stopCompacting() {
        compacting = false;
    }

    /** Sends requests of all kinds to a new cluster, so that this process compiles its code. */
    static void warmGenerator(ClusterUnderTest cluster, ControlPlaneOptions options, int requests, int open) throws Exception {
        try (ControlPlaneLoad load = new ControlPlaneLoad(options, cluster.access())) {
            load.create();
            load.watch();
            load.run(requests, open).printFailures(cluster.name());
        }
    }

    @Override
    public void close() {
        clients().forEach(ResourceClient::close);
    }
}
