package io.tenon.runtime.member.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuotaGateTest {
    private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))).build();
    private final List<Runnable> alarms = new ArrayList<>();
    private long storeBytes;
    private boolean active;
    private final QuotaGate gate = new QuotaGate(new QuotaGate.Quota(() -> 1000, () -> storeBytes, QuotaGate::cost), () -> active, alarms::add);

    @Test
    void putBeyondQuotaIsRefused() {
        storeBytes = 742;
        assertEquals(Optional.empty(), gate.check(RequestKind.PUT, PUT));
        storeBytes = 743;
        assertEquals(Optional.of(Refusals.NO_SPACE), gate.check(RequestKind.PUT, PUT));
        InternalRaftRequest delete = InternalRaftRequest.newBuilder().setDeleteRange(DeleteRangeRequest.getDefaultInstance()).build();
        assertEquals(Optional.empty(), gate.check(RequestKind.DELETE_RANGE, delete));
    }

    @Test
    void alarmIsRaisedAgainAfterDisarm() {
        storeBytes = 5000;
        gate.check(RequestKind.PUT, PUT);
        gate.check(RequestKind.PUT, PUT);
        assertEquals(1, alarms.size());
        active = true;
        alarms.getFirst().run();
        gate.check(RequestKind.PUT, PUT);
        assertEquals(1, alarms.size());
        active = false;
        gate.check(RequestKind.PUT, PUT);
        assertEquals(2, alarms.size());
    }

    @Test
    void storeFilledByOtherMembersRaisesAlarmWhenItGrows() {
        storeBytes = 5000;
        gate.look();
        assertEquals(0, alarms.size(), "as it was found");
        storeBytes = 5001;
        gate.look();
        assertEquals(1, alarms.size());
        alarms.getFirst().run();
        gate.look();
        assertEquals(1, alarms.size(), "taken back, and nothing was written since");
        storeBytes = 900;
        gate.look();
        storeBytes = 999;
        gate.look();
        assertEquals(1, alarms.size());
    }

    @Test
    void heapCostCountsKeysAndNotValues() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1000])).setValue(ByteString.copyFrom(new byte[50_000]));
        assertEquals(1064, QuotaGate.heapCost(RequestKind.PUT, InternalRaftRequest.newBuilder().setPut(put).build()));
        TxnRequest.Builder leased = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(put.setLease(7)));
        TxnRequest.Builder nested = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(leased));
        assertEquals(2128, QuotaGate.heapCost(RequestKind.TXN, InternalRaftRequest.newBuilder().setTxn(nested).build()));
    }

    @Test
    void heapCostOfAV2WriteIncludesItsEscapedText() {
        Request.Builder write = Request.newBuilder().setMethod("PUT").setPath("/1/k").setVal("<".repeat(100_000));
        assertEquals(700_000, (double) QuotaGate.heapCost(RequestKind.V2, InternalRaftRequest.newBuilder().setV2(write).build()), 1000);
    }

    @Test
    void fullHeapRefusesNewUsersButNotTheirRemoval() {
        QuotaGate heap = new QuotaGate(new QuotaGate.Quota(() -> 1000, () -> 1000, QuotaGate::heapCost), () -> false, alarms::add);
        assertEquals(Optional.empty(), heap.check(RequestKind.AUTH,
                InternalRaftRequest.newBuilder().setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setName("bob")).build()));
        assertEquals(Optional.of(Refusals.NO_SPACE), heap.check(RequestKind.AUTH,
                InternalRaftRequest.newBuilder().setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("bob")).build()));
        assertEquals(1, alarms.size());
    }

    @Test
    void nextRequestRetriesFailedAlarm() {
        storeBytes = 5000;
        gate.check(RequestKind.PUT, PUT);
        alarms.getFirst().run();
        gate.check(RequestKind.PUT, PUT);
        assertEquals(2, alarms.size());
    }
}
