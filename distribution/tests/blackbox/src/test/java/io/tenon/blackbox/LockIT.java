package io.tenon.blackbox;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.v3electionpb.CampaignRequest;
import io.tenon.wire.v3electionpb.CampaignResponse;
import io.tenon.wire.v3electionpb.LeaderRequest;
import io.tenon.wire.v3electionpb.LeaderResponse;
import io.tenon.wire.v3electionpb.ProclaimRequest;
import io.tenon.wire.v3electionpb.ResignRequest;
import io.tenon.wire.v3lockpb.LockRequest;
import io.tenon.wire.v3lockpb.LockResponse;
import io.tenon.wire.v3lockpb.UnlockRequest;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Locks and elections by their own services: a waiting client gets its turn, but only if it still waits. */
@Timeout(120)
class LockIT {
    private static final String LOCK = "v3lockpb.Lock/Lock";
    private static final String ELECTION = "v3electionpb.Election/";
    private static final int CLIENTS = 10;
    private static final int TURNS = 20;

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();
    private static final EtcdClient CLIENT = SHARED.client();

    private static long lease() throws Exception {
        return LeaseGrantResponse.parseFrom(CLIENT.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(100).build())).getID();
    }

    private static LockRequest lock(String name, long lease) {
        return LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
    }

    private static void awaitInLine(String prefix, int count) throws Exception {
        var line = RangeRequest.newBuilder().setKey(bytes(prefix + "/")).setRangeEnd(bytes(prefix + "0")).setCountOnly(true).build();
        Await.value("the number of keys below " + prefix, () -> RangeResponse.parseFrom(CLIENT.ok("KV/Range", line)).getCount(), found -> found == count);
    }

    @Test
    void lockIsHeldByOneClientAtATime() {
        var inside = new AtomicInteger();
        var turns = new AtomicInteger();
        var clients = IntStream.range(0, CLIENTS).mapToObj(number -> CompletableFuture.runAsync(() -> {
            try {
                long lease = lease();
                for (int turn = 0; turn < TURNS; turn++) {
                    ByteString key = LockResponse.parseFrom(CLIENT.ok(LOCK, lock("one", lease))).getKey();
                    assertEquals(1, inside.incrementAndGet());
                    turns.incrementAndGet();
                    inside.decrementAndGet();
                    CLIENT.ok("v3lockpb.Lock/Unlock", UnlockRequest.newBuilder().setKey(key).build());
                }
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        }, task -> Thread.ofPlatform().start(task))).toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(clients).join();
        assertEquals(CLIENTS * TURNS, turns.get());
    }

    @Test
    void disconnectedClientDoesNotBlockLock() throws Exception {
        long first = lease();
        CLIENT.ok(LOCK, lock("left", first));
        RawCalls.Stream leaving = CLIENT.calls().stream(LOCK);
        leaving.send(lock("left", lease()).toByteArray());
        leaving.halfClose();
        awaitInLine("left", 2);
        RawCalls.Pending patient = CLIENT.calls().begin(LOCK, lock("left", lease()).toByteArray());
        awaitInLine("left", 3);
        leaving.cancel();
        awaitInLine("left", 2);
        assertFalse(patient.status().isDone());
        CLIENT.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(first).build());
        assertTrue(patient.end().isOk());
    }

    @Test
    void waitingClientWithExpiredLeaseGetsNoLock() throws Exception {
        long first = lease();
        long second = lease();
        CLIENT.ok(LOCK, lock("late", first));
        RawCalls.Pending late = CLIENT.calls().begin(LOCK, lock("late", second).toByteArray());
        awaitInLine("late", 2);
        CLIENT.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(second).build());
        CLIENT.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(first).build());
        assertEquals("mutex: session is expired", late.end().getDescription());
    }

    @Test
    void waitingCandidateWithExpiredLeaseIsNotElected() throws Exception {
        CampaignRequest.Builder candidacy = CampaignRequest.newBuilder().setName(bytes("job"));
        long first = lease();
        long second = lease();
        CLIENT.ok(ELECTION + "Campaign", candidacy.setLease(first).build());
        RawCalls.Pending expired = CLIENT.calls().begin(ELECTION + "Campaign", candidacy.setLease(second).build().toByteArray());
        awaitInLine("job", 2);
        RawCalls.Pending third = CLIENT.calls().begin(ELECTION + "Campaign", candidacy.setLease(lease()).build().toByteArray());
        awaitInLine("job", 3);
        CLIENT.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(second).build());
        CLIENT.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(first).build());
        assertEquals("election: session is expired", expired.end().getDescription());
        assertTrue(third.end().isOk());
    }

    /** The client's first call has lost its key, and its second call waits behind another client with a key of the same name. */
    @Test
    void keyThatWasCreatedAgainDoesNotKeepItsOldPlace() throws Exception {
        long holder = lease();
        long twice = lease();
        long between = lease();
        CLIENT.ok(LOCK, lock("again", holder));
        RawCalls.Pending firstCall = CLIENT.calls().begin(LOCK, lock("again", twice).toByteArray());
        awaitInLine("again", 2);
        RawCalls.Pending other = CLIENT.calls().begin(LOCK, lock("again", between).toByteArray());
        awaitInLine("again", 3);
        CLIENT.ok("v3lockpb.Lock/Unlock", UnlockRequest.newBuilder().setKey(bytes("again/" + Long.toHexString(twice))).build());
        RawCalls.Pending secondCall = CLIENT.calls().begin(LOCK, lock("again", twice).toByteArray());
        awaitInLine("again", 3);
        CLIENT.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(holder).build());
        assertEquals("mutex: session is expired", firstCall.end().getDescription());
        assertTrue(other.end().isOk());
        CLIENT.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(between).build());
        assertTrue(secondCall.end().isOk());
    }

    @Test
    void leaseOfAWaitingClientIsNotRenewedForIt() throws Exception {
        CLIENT.ok(LOCK, lock("silent", lease()));
        long brief = LeaseGrantResponse.parseFrom(CLIENT.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(4).build())).getID();
        RawCalls.Pending silent = CLIENT.calls().begin(LOCK, lock("silent", brief).toByteArray());
        awaitInLine("silent", 2);
        awaitInLine("silent", 1);
        assertFalse(silent.status().isDone());
    }

    @Test
    void observerSeesEveryLeaderAndProclamation() throws Exception {
        RawCalls.Stream observer = CLIENT.calls().stream(ELECTION + "Observe");
        observer.send(LeaderRequest.newBuilder().setName(bytes("office")).build().toByteArray());
        CampaignResponse first = CampaignResponse.parseFrom(CLIENT.ok(ELECTION + "Campaign", candidacy("a")));
        assertEquals("a", said(observer));
        RawCalls.Pending second = CLIENT.calls().begin(ELECTION + "Campaign", candidacy("b").toByteArray());
        awaitInLine("office", 2);
        CLIENT.ok(ELECTION + "Proclaim", ProclaimRequest.newBuilder().setLeader(first.getLeader()).setValue(bytes("a2")).build());
        assertEquals("a2", said(observer));
        assertFalse(second.status().isDone());
        CLIENT.ok(ELECTION + "Resign", ResignRequest.newBuilder().setLeader(first.getLeader()).build());
        assertTrue(second.end().isOk());
        assertEquals("b", said(observer));
        observer.cancel();
    }

    private static CampaignRequest candidacy(String value) throws Exception {
        return CampaignRequest.newBuilder().setName(bytes("office")).setLease(lease()).setValue(bytes(value)).build();
    }

    private static String said(RawCalls.Stream observer) throws Exception {
        return LeaderResponse.parseFrom(observer.next()).getKv().getValue().toStringUtf8();
    }

    @Test
    void lockWorksOverJson() throws Exception {
        try (GatewayClient json = new GatewayClient(SHARED.server())) {
            String request = "{\"name\":\"" + GatewayClient.base64("json") + "\",\"lease\":" + lease() + "}";
            JsonObject key = json.ok("/v3/lock/lock", request);
            var waiting = json.http().sendAsync(HttpRequest.newBuilder(json.uri("http", "/v3/lock/lock"))
                    .POST(HttpRequest.BodyPublishers.ofString(request.replaceFirst("\"lease\":.*", "\"lease\":" + lease() + "}"))).build(),
                    HttpResponse.BodyHandlers.ofString());
            awaitInLine("json", 2);
            waiting.cancel(true);
            awaitInLine("json", 1);
            json.ok("/v3/lock/unlock", "{\"key\":" + key.get("key") + "}");
            awaitInLine("json", 0);
        }
    }
}
