package io.tenon.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Demand;
import io.tenon.api.config.Compat;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddResponse;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchProgressRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls while the gate is shut: each has to ask there, and is carried out with its admission. */
@Timeout(60)
class CallAdmissionTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final Demand READ = new Demand.Range(KEY, ByteString.EMPTY, Demand.Freshness.LINEARIZABLE);
    private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(KEY).build();
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private GrpcFixture grpcFixture;

    @BeforeEach
    void open() throws Exception {
        grpcFixture = new GrpcFixture(0);
        grpcFixture.gate.shut();
    }

    @AfterEach
    void close() throws Exception {
        grpcFixture.close();
    }

    @Test
    void methodsRequireSamePermissionsAsEtcd() {
        Map<String, Demand> demands = Map.ofEntries(
                Map.entry("KV/Range", new Demand.Range(ByteString.EMPTY, ByteString.EMPTY, Demand.Freshness.LINEARIZABLE)),
                Map.entry("KV/Put", Demands.IDENTITY), Map.entry("KV/DeleteRange", Demands.IDENTITY), Map.entry("KV/Compact", Demands.ADMIN),
                Map.entry("Lease/LeaseGrant", Demands.USER), Map.entry("Lease/LeaseRevoke", Demands.USER),
                Map.entry("Lease/LeaseTimeToLive", Demands.USER), Map.entry("Lease/LeaseLeases", new Demand.KeysOfLeases()),
                Map.entry("Cluster/MemberList", Demands.USER), Map.entry("Cluster/MemberAdd", Demands.ADMIN),
                Map.entry("Cluster/MemberRemove", Demands.ADMIN), Map.entry("Cluster/MemberUpdate", Demands.ADMIN),
                Map.entry("Cluster/MemberPromote", Demands.ADMIN), Map.entry("Maintenance/Status", Demands.USER),
                Map.entry("Maintenance/Alarm", Demands.USER), Map.entry("Maintenance/Hash", Demands.OPERATOR),
                Map.entry("Maintenance/HashKV", Demands.OPERATOR), Map.entry("Maintenance/Defragment", Demands.OPERATOR),
                Map.entry("Maintenance/MoveLeader", Demands.ADMIN), Map.entry("Maintenance/Downgrade", Demands.ADMIN),
                Map.entry("Maintenance/Snapshot", Demands.OPERATOR), Map.entry("Auth/Authenticate", Demands.NOTHING),
                Map.entry("Auth/UserAdd", Demands.IDENTITY), Map.entry("Auth/AuthStatus", Demands.IDENTITY),
                Map.entry("Auth/RoleDelete", Demands.IDENTITY), Map.entry("Auth/UserGet", Demands.IDENTITY));
        grpcFixture.gate.refusal = Optional.of(Refusals.PERMISSION_DENIED);
        demands.forEach((method, demand) -> {
            grpcFixture.gate.demands.clear();
            Status status = assertThrows(StatusRuntimeException.class, () -> grpcFixture.call("etcdserverpb." + method, Empty.getDefaultInstance(),
                    Empty.getDefaultInstance()), method).getStatus();
            assertEquals(Status.Code.PERMISSION_DENIED, status.getCode(), method);
            assertEquals("etcdserver: permission denied", status.getDescription(), method);
            assertEquals(List.of(demand), grpcFixture.gate.demands, method);
        });
    }

    @Test
    void usersReadAlarmsAndAdministratorsChangeThem() {
        grpcFixture.call("etcdserverpb.Maintenance/Alarm", AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build(),
                Empty.getDefaultInstance());
        assertEquals(List.of(Demands.ADMIN), grpcFixture.gate.demands);
    }

    /** Clients that sign their own tokens ask for the auth revision, which these must contain. */
    @Test
    void authStatusIsPublicSinceVersion37() throws Exception {
        grpcFixture.close();
        grpcFixture = new GrpcFixture(0, Compat.V3_7);
        grpcFixture.gate.shut();
        grpcFixture.log.answer = AuthStatusResponse.getDefaultInstance();
        grpcFixture.call("etcdserverpb.Auth/AuthStatus", Empty.getDefaultInstance(), Empty.getDefaultInstance());
        assertEquals(List.of(Demands.IDENTITY), grpcFixture.gate.demands, "a token that is sent must be valid, but no role is needed");
    }

    /** Such an entry would stop every member of etcd, at each of its starts too. */
    @Test
    void roleNameThatCannotBeStoredIsRefused() {
        AuthRoleAddRequest request = AuthRoleAddRequest.newBuilder().setName("r".repeat(Auth.MOST_NAME_BYTES + 1)).build();
        Status status = assertThrows(StatusRuntimeException.class,
                () -> grpcFixture.call("etcdserverpb.Auth/RoleAdd", request, AuthRoleAddResponse.getDefaultInstance())).getStatus();
        assertEquals("etcdserver: request is too large", status.getDescription());
    }

    @Test
    void grantIsLoggedOnlyIfItsRowHasSpace() {
        for (String method : List.of("etcdserverpb.Auth/RoleGrantPermission", "etcdserverpb.Auth/UserGrantRole")) {
            grpcFixture.log.rowsAreFull = false;
            grpcFixture.call(method, Empty.getDefaultInstance(), Empty.getDefaultInstance());
            grpcFixture.log.rowsAreFull = true;
            Status status = assertThrows(StatusRuntimeException.class,
                    () -> grpcFixture.call(method, Empty.getDefaultInstance(), Empty.getDefaultInstance())).getStatus();
            assertEquals("etcdserver: request is too large", status.getDescription());
        }
        assertEquals(2, grpcFixture.log.proposed.size());
    }

    @Test
    void proposalCarriesAdmittedUser() {
        grpcFixture.log.answer = AuthRoleAddResponse.getDefaultInstance();
        AuthRoleAddRequest request = AuthRoleAddRequest.newBuilder().setName("r").build();
        grpcFixture.call("etcdserverpb.Auth/RoleAdd", request, AuthRoleAddResponse.getDefaultInstance());
        assertEquals(FakeGate.BOB, grpcFixture.log.proposed.getFirst().getHeader());
        assertEquals(request, grpcFixture.log.proposed.getFirst().getAuthRoleAdd());
        AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("bob").build();
        assertEquals("bob.1", grpcFixture.call("etcdserverpb.Auth/Authenticate", login, AuthenticateResponse.getDefaultInstance()).getToken());
    }

    @Test
    void readIsRepeatedAfterPermissionChange() throws Exception {
        CountDownLatch changed = new CountDownLatch(1);
        grpcFixture.applyLoop.execute(() -> await(changed));
        Future<RangeResponse> answer = begin(RANGE, "KV/Range", RangeResponse.getDefaultInstance());
        grpcFixture.gate.awaitAsked(1);
        grpcFixture.gate.steps.incrementAndGet();
        changed.countDown();
        answer.get(30, TimeUnit.SECONDS);
        assertEquals(List.of(READ, READ), grpcFixture.gate.demands);
    }

    @Test
    void readIsRepeatedAfterAuthWasEnabled() throws Exception {
        grpcFixture.close();
        grpcFixture = new GrpcFixture(0);
        grpcFixture.gate.refusal = Optional.of(Refusals.USER_NAME_IS_EMPTY);
        CountDownLatch changed = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(1);
        grpcFixture.applyLoop.execute(() -> await(changed));
        grpcFixture.keyValues.onRange = begun::countDown;
        Future<RangeResponse> answer = begin(RANGE, "KV/Range", RangeResponse.getDefaultInstance());
        await(begun);
        grpcFixture.gate.shut();
        changed.countDown();
        Throwable refused = assertThrows(java.util.concurrent.ExecutionException.class, () -> answer.get(30, TimeUnit.SECONDS)).getCause();
        assertEquals("etcdserver: user name is empty", Status.fromThrowable(refused).getDescription());
    }

    @Test
    void writeIsNotRepeatedAfterPermissionChange() {
        AtomicInteger puts = new AtomicInteger();
        grpcFixture.keyValues.beforePut = put -> {
            puts.incrementAndGet();
            grpcFixture.gate.steps.incrementAndGet();
            return put;
        };
        grpcFixture.call("etcdserverpb.KV/Put", PUT, PutResponse.getDefaultInstance());
        assertEquals(1, puts.get());
    }

    @Test
    void requestIsValidatedBeforeAuthentication() {
        grpcFixture.gate.refusal = Optional.of(Refusals.INVALID_AUTH_TOKEN);
        Status status = assertThrows(StatusRuntimeException.class,
                () -> grpcFixture.call("etcdserverpb.KV/Put", PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance())).getStatus();
        assertEquals("etcdserver: invalid auth token", status.getDescription());
        grpcFixture.keyValues.complaint = Optional.of(Refusals.EMPTY_KEY);
        status = assertThrows(StatusRuntimeException.class,
                () -> grpcFixture.call("etcdserverpb.KV/Put", PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance())).getStatus();
        assertEquals("etcdserver: key is not provided", status.getDescription());
        grpcFixture.node.complaint = Optional.of(Refusals.GIVEN_MEMBER_URLS_ARE_INVALID);
        status = assertThrows(StatusRuntimeException.class, () -> grpcFixture.call("etcdserverpb.Cluster/MemberAdd", MemberAddRequest.getDefaultInstance(),
                MemberAddResponse.getDefaultInstance())).getStatus();
        assertEquals("etcdserver: given member URLs are invalid", status.getDescription());
    }

    @Test
    void callsWaitWhileGateIsReplaced() throws Exception {
        grpcFixture.gate.park();
        Future<PutResponse> put = begin(PUT, "KV/Put", PutResponse.getDefaultInstance());
        Future<RangeResponse> range = begin(RANGE, "KV/Range", RangeResponse.getDefaultInstance());
        grpcFixture.gate.awaitParked(2);
        assertFalse(put.isDone() || range.isDone());
        grpcFixture.gate.unpark();
        put.get(30, TimeUnit.SECONDS);
        range.get(30, TimeUnit.SECONDS);
    }

    @Test
    void refusedWatcherKeepsItsStream() throws Exception {
        grpcFixture.gate.refusal = Optional.of(Refusals.PERMISSION_DENIED);
        StreamRecorder<WatchResponse> client = new StreamRecorder<>();
        ClientCall<WatchRequest, WatchResponse> call = grpcFixture.stream("etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(),
                WatchResponse.getDefaultInstance());
        call.start(client, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(create());
        assertEquals(WatchResponse.newBuilder().setHeader(FakeWatches.HEADER.toBuilder().setRevision(FakeProposals.REVISION)).setWatchId(-1)
                .setCreated(true).setCanceled(true)
                .setCancelReason("rpc error: code = PermissionDenied desc = etcdserver: permission denied").build(), client.next());
        grpcFixture.gate.refusal = Optional.empty();
        call.sendMessage(create());
        assertFalse(client.next().getCanceled());
        call.cancel("seen", null);
    }

    @Test
    void streamRequestsKeepTheirOrderDuringAdmission() throws Exception {
        grpcFixture.gate.park();
        StreamRecorder<WatchResponse> client = new StreamRecorder<>();
        ClientCall<WatchRequest, WatchResponse> call = grpcFixture.stream("etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(),
                WatchResponse.getDefaultInstance());
        call.start(client, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(create());
        call.sendMessage(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
        grpcFixture.gate.awaitParked(1);
        grpcFixture.gate.unpark();
        assertTrue(client.next().getCreated());
        assertEquals(-1, client.next().getWatchId());
        call.cancel("seen", null);
    }

    @Test
    void refusedKeepAliveEndsItsStream() throws Exception {
        StreamRecorder<LeaseKeepAliveResponse> client = new StreamRecorder<>();
        ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call = grpcFixture.stream("etcdserverpb.Lease/LeaseKeepAlive",
                LeaseKeepAliveRequest.getDefaultInstance(), LeaseKeepAliveResponse.getDefaultInstance());
        call.start(client, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(7).build());
        assertEquals(7, client.next().getID());
        assertEquals(List.of(new Demand.KeysOfLease(7, Demand.Use.WRITE)), grpcFixture.gate.demands);
        grpcFixture.gate.refusal = Optional.of(Refusals.PERMISSION_DENIED);
        call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(7).build());
        assertEquals("PERMISSION_DENIED: etcdserver: permission denied", client.end());
        assertNull(grpcFixture.leases.pending.poll());
    }

    private static WatchRequest create() {
        return WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build();
    }

    private <Q extends com.google.protobuf.Message, A extends com.google.protobuf.Message> Future<A> begin(Q request, String method, A response) {
        @SuppressWarnings("unchecked") // a message and its own default
        Q none = (Q) request.getDefaultInstanceForType();
        return ClientCalls.futureUnaryCall(grpcFixture.channel.newCall(GrpcFixture.method(MethodType.UNARY, "etcdserverpb." + method, none, response),
                CallOptions.DEFAULT), request);
    }

    private static void await(CountDownLatch latch) {
        try {
            if (!latch.await(30, TimeUnit.SECONDS)) {
                throw new AssertionError("it did not happen");
            }
        } catch (InterruptedException stop) {
            throw new AssertionError(stop);
        }
    }
}
