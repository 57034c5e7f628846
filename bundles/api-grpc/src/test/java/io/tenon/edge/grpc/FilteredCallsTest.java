package io.tenon.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.watch.WatchReply;
import io.tenon.edge.grpc.concurrency.LockService;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.ResponseOp;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.SnapshotResponse;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.KeyValue;
import io.tenon.wire.v3lockpb.LockRequest;
import io.tenon.wire.v3lockpb.LockResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The calls of real clients, as a filter sees and delays them. */
@Timeout(120)
class FilteredCallsTest implements CallFilter, CallPermit {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8("value")).build();
    private static final WatchRequest WATCH = WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build();

    private final BlockingQueue<Reply<CallPermit>> asked = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> resuming = new LinkedBlockingQueue<>();
    private final BlockingQueue<CallOutcome> released = new LinkedBlockingQueue<>();
    private final BlockingQueue<EndedCall> ends = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> traffic = new LinkedBlockingQueue<>();
    private GrpcFixture grpc;

    @BeforeEach
    void open() throws Exception {
        grpc = new GrpcFixture(0);
        grpc.filters.add(this);
    }

    @AfterEach
    void close() throws Exception {
        grpc.filters.remove(this);
        grpc.close();
    }

    @Override
    public String name() {
        return "test";
    }

    @Override
    public Stage stage() {
        return Stage.SCHEDULE;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        asked.add(reply);
    }

    @Override
    public void resume(Runnable next) {
        resuming.add(next);
    }

    @Override
    public void release(CallOutcome outcome) {
        released.add(outcome);
    }

    @Override
    public void onEnd(EndedCall ended) {
        ends.add(ended);
    }

    @Override
    public void onEvents(ClientCall watcher, int events, long sizeBytes) {
        traffic.add(watcher.keys().getFirst().key().toStringUtf8() + " " + events);
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(30, TimeUnit.SECONDS);
        assertNotNull(next, "nothing came");
        return next;
    }

    private record Started<Q, A>(io.grpc.ClientCall<Q, A> call, StreamRecorder<A> client) {
    }

    private <Q extends Message, A extends Message> Started<Q, A> start(String method, Q request, A response) {
        var started = new Started<>(grpc.stream("etcdserverpb." + method, request, response), new StreamRecorder<A>());
        started.call.start(started.client, new Metadata());
        started.call.request(Integer.MAX_VALUE);
        started.call.sendMessage(request);
        return started;
    }

    private Started<PutRequest, PutResponse> put() {
        var put = start("KV/Put", PUT, PutResponse.getDefaultInstance());
        put.call.halfClose();
        return put;
    }

    @Test
    void delayedPutEndsWithUserAddressAndRevision() throws Exception {
        grpc.gate.shut();
        var put = put();
        next(asked).accept(this);
        PutResponse response = put.client.next();
        EndedCall ended = next(ends);
        Client client = ended.call().client();
        assertEquals(new Client(Client.Edge.GRPC, "bob", "", "127.0.0.1", client.connection()), client);
        assertTrue(client.connection() > 0);
        assertEquals(response.getHeader().getRevision(), ended.outcome().revision());
        assertEquals(response.getSerializedSize(), ended.outcome().responseBytes());
        assertTrue(ended.outcome().changedKeys());
        assertEquals(ended.outcome(), next(released));
    }

    @Test
    void refusalOfFilterReachesClientAndEndsTheCallOnce() throws Exception {
        var put = put();
        next(asked).refuse(Refusals.TOO_MANY_REQUESTS);
        assertEquals("UNKNOWN: etcdserver: too many requests", put.client.end());
        assertEquals(1, ends.size());
    }

    @Test
    void onlyAPermittedClientLearnsOfAQuota() throws Exception {
        Refusal quota = Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "quota exceeded");
        grpc.gate.shut();
        var permitted = put();
        next(asked).refuse(quota);
        assertEquals("RESOURCE_EXHAUSTED: quota exceeded", permitted.client.end());

        var denied = put();
        Reply<CallPermit> question = next(asked);
        grpc.gate.refusal = Optional.of(Refusals.PERMISSION_DENIED);
        question.refuse(quota);
        assertEquals("PERMISSION_DENIED: etcdserver: permission denied", denied.client.end());
    }

    @Test
    void delayedPutIsNotCarriedOutAfterItsClientHasLeft() throws Exception {
        var put = put();
        Reply<CallPermit> question = next(asked);
        put.call.cancel("left", null);
        while (question.isWanted()) {
            LockSupport.parkNanos(1_000_000);
        }
        question.accept(this);
        assertEquals(CallOutcome.refused(Refusals.REQUEST_CANCELED), next(released));
    }

    @Test
    void permissionThatEndsDuringTheDelayIsNotUsed() throws Exception {
        grpc.gate.shut();
        var put = put();
        Reply<CallPermit> question = next(asked);
        // The event loop has asked about a second call, so the first one waits.
        put();
        next(asked);
        grpc.gate.refusal = Optional.of(Refusals.PERMISSION_DENIED);
        grpc.gate.steps.incrementAndGet();
        question.accept(this);
        assertEquals("PERMISSION_DENIED: etcdserver: permission denied", put.client.end());
        assertEquals(CallOutcome.refused(Refusals.PERMISSION_DENIED), next(released));
    }

    @Test
    void denialByTheGateIsReportedWithoutAdmission() throws Exception {
        grpc.gate.shut();
        grpc.gate.refusal = Optional.of(Refusals.INVALID_AUTH_TOKEN);
        put();
        assertEquals(CallOutcome.refused(Refusals.INVALID_AUTH_TOKEN), next(ends).outcome());
        start("Watch/Watch", WATCH, WatchResponse.getDefaultInstance());
        assertEquals(ClientCall.Kind.WATCH, next(ends).call().kind());
        start("Maintenance/Snapshot", SnapshotRequest.getDefaultInstance(), SnapshotResponse.getDefaultInstance());
        assertEquals(ClientCall.Kind.SNAPSHOT, next(ends).call().kind());
        assertTrue(asked.isEmpty());
    }

    @Test
    void permitIsReleasedAfterTheEventLoopHasEnded() throws Exception {
        put();
        Reply<CallPermit> question = next(asked);
        grpc.ports.close();
        question.accept(this);
        assertFalse(next(released).changedKeys());
    }

    @Test
    void refusedWatcherLeavesItsStreamOpen() throws Exception {
        var watch = start("Watch/Watch", WATCH, WatchResponse.getDefaultInstance());
        next(asked).refuse(Refusals.TOO_MANY_REQUESTS);
        assertTrue(watch.client.next().getCanceled());
        watch.call.sendMessage(WATCH);
        next(asked).accept(this);
        assertFalse(watch.client.next().getCanceled());
        assertEquals(Optional.empty(), next(released).refusal());
    }

    @Test
    void filterSeesEventsOfWatcherThatIsOlderThanIt() throws Exception {
        GrpcFixture unfiltered = new GrpcFixture(0);
        grpc.close();
        grpc = unfiltered;
        start("Watch/Watch", WATCH, WatchResponse.getDefaultInstance()).client.next();
        grpc.filters.add(this);
        next(grpc.watches.opened).send(WatchReply.Kind.EVENTS, List.of(ByteString.EMPTY, ByteString.EMPTY));
        assertEquals("key 2", next(traffic));
    }

    private io.grpc.ClientCall<LockRequest, LockResponse> lock() {
        grpc.ports.addService(new LockService(grpc.calls, grpc.ports.calls()));
        grpc.gate.shut();
        var lock = grpc.stream("v3lockpb.Lock/Lock", LockRequest.getDefaultInstance(), LockResponse.getDefaultInstance());
        lock.start(new StreamRecorder<>(), new Metadata());
        lock.sendMessage(LockRequest.newBuilder().setName(KEY).setLease(1).build());
        lock.halfClose();
        return lock;
    }

    @Test
    void delayedLockIsNotEnteredAfterItsClientHasLeft() throws Exception {
        var lock = lock();
        Reply<CallPermit> entry = next(asked);
        lock.cancel("timed out", null);
        // The same connection carries this put, so the node has read the cancellation before it.
        put();
        next(asked);
        assertFalse(entry.isWanted());
        entry.accept(this);
        assertEquals(Optional.of(Refusals.REQUEST_CANCELED), next(released).refusal());
    }

    /** A refusal would leave the key in the queue. A delay could delete a lock that the same lease has got by then. */
    @Test
    void failedLockLeavesItsQueueWithoutAdmission() throws Exception {
        var holder = RangeResponse.newBuilder().addKvs(KeyValue.newBuilder().setCreateRevision(7));
        grpc.keyValues.onTxn = _ -> TxnResponse.newBuilder().setSucceeded(true).addResponses(ResponseOp.getDefaultInstance())
                .addResponses(ResponseOp.newBuilder().setResponseRange(holder)).build();
        lock();
        next(asked).accept(this);
        assertEquals("Txn", next(ends).call().operation());
        next(asked).refuse(Refusals.TOO_MANY_REQUESTS);
        assertEquals("Range", next(ends).call().operation());
        EndedCall leaving = next(ends);
        assertEquals(KeyAccess.Use.DELETE, leaving.call().keys().getLast().use());
        assertEquals("bob", leaving.call().client().user());
        assertEquals(Optional.empty(), leaving.outcome().refusal());
        assertTrue(asked.isEmpty());
    }

    @Test
    void eachRenewalIsOneCall() throws Exception {
        var renewal = LeaseKeepAliveRequest.newBuilder().setID(0x1f).build();
        var stream = start("Lease/LeaseKeepAlive", renewal, LeaseKeepAliveResponse.getDefaultInstance());
        stream.call.sendMessage(renewal);
        for (int count = 0; count < 2; count++) {
            next(asked).accept(this);
            stream.client.next();
            assertEquals("lease=1f", next(ends).call().subject());
        }
    }

    @Test
    void snapshotGoesOnOnlyWhenTheFilterLetsIt() throws Exception {
        int sizeBytes = 4 * SnapshotPieces.MOST_UNSENT * SnapshotPieces.PIECE_BYTES;
        grpc.node.snapshot = new FakeSnapshot(sizeBytes);
        var snapshot = start("Maintenance/Snapshot", SnapshotRequest.getDefaultInstance(), SnapshotResponse.getDefaultInstance());
        snapshot.call.halfClose();
        next(asked).accept(this);
        for (int piece = 0; piece < SnapshotPieces.MOST_UNSENT; piece++) {
            snapshot.client.next();
        }
        assertTrue(snapshot.client.isOpen());
        assertEquals(0, snapshot.client.waiting());
        while (released.isEmpty()) {
            Optional.ofNullable(resuming.poll(10, TimeUnit.MILLISECONDS)).ifPresent(Runnable::run);
        }
        assertEquals("OK: null", snapshot.client.end());
        assertEquals(Optional.empty(), released.element().refusal());
        assertTrue(released.element().responseBytes() > sizeBytes);
    }
}
