package io.tenon.api.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.KeyAccess.Branch;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.ResponseOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdCallsTest {
    private static final String SECRET = "hunter2";

    private static ClientCall describe(MessageLite request) {
        return EtcdCalls.describe(EtcdCalls.Arrival.now(new Client(Client.Edge.GRPC, "", "", "10.0.0.1", 1)), "Test", request);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    @Test
    void nestedOperationsHaveTheOutermostBranch() {
        TxnRequest inner = TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("c")))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("d")))).build();
        ClientCall call = describe(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("a")))
                .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("b")).setValue(bytes("123"))))
                .addFailure(RequestOp.newBuilder().setRequestTxn(inner)).build());
        assertEquals(List.of("COMPARE a 0 ALWAYS", "PUT b 3 SUCCESS", "COMPARE c 0 FAILURE", "DELETE d 0 FAILURE"),
                call.keys().stream().map(key -> key.use() + " " + key.key().toStringUtf8() + " " + key.valueBytes() + " " + key.branch()).toList());
        assertEquals(Kind.WRITE, call.kind());
    }

    @Test
    void kindFollowsTheContentOfTheRequest() {
        RangeRequest list = RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("b")).build();
        assertEquals(Kind.GET, describe(RangeRequest.newBuilder().setKey(bytes("a")).build()).kind());
        assertEquals(Kind.LIST, describe(list).kind());
        assertEquals(Kind.LIST, describe(TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestRange(list)).build()).kind());
        assertEquals(Kind.GET, describe(TxnRequest.getDefaultInstance()).kind());
        assertEquals(Kind.PROBE, describe(AlarmRequest.getDefaultInstance()).kind());
        assertEquals(Kind.ADMINISTRATION, describe(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build()).kind());
    }

    @Test
    void descriptionHasNoValueOrPassword() {
        for (MessageLite request : List.of(PutRequest.newBuilder().setKey(bytes("k")).setValue(bytes(SECRET)).build(),
                AuthenticateRequest.newBuilder().setName("alice").setPassword(SECRET).build(),
                AuthUserAddRequest.newBuilder().setName("alice").setPassword(SECRET).setHashedPassword(SECRET).build(),
                AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword(SECRET).setHashedPassword(SECRET).build(),
                MemberAddRequest.newBuilder().addPeerURLs("https://alice:" + SECRET + "@host:2380").build())) {
            String described = describe(request).toString();
            assertFalse(described.contains(SECRET), described);
        }
    }

    @Test
    void nameCannotAddFieldsToTheSubject() {
        assertEquals("user=alice", describe(AuthUserAddRequest.newBuilder().setName("alice").build()).subject());
        assertEquals("user=\"a\\\" role=root\"", describe(AuthUserAddRequest.newBuilder().setName("a\" role=root").build()).subject());
    }

    @Test
    void transactionChangesKeysOnlyIfAnOperationHas() {
        assertFalse(outcomeOfNestedDelete(0).changedKeys());
        assertTrue(outcomeOfNestedDelete(1).changedKeys());
        assertEquals(Branch.FAILURE, outcomeOfNestedDelete(1).branch());
    }

    private static CallOutcome outcomeOfNestedDelete(long deleted) {
        ResponseOp delete = ResponseOp.newBuilder().setResponseDeleteRange(DeleteRangeResponse.newBuilder().setDeleted(deleted)).build();
        TxnResponse inner = TxnResponse.newBuilder().setSucceeded(true).addResponses(delete).build();
        return EtcdCalls.outcome(TxnResponse.newBuilder().addResponses(ResponseOp.newBuilder().setResponseTxn(inner)).build(), 0);
    }
}
