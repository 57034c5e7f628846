package io.tenon.edge.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.config.Compat;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.ByteArrayInputStream;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class RequestParserTest {

    private static <Q extends MessageLite> Q parse(Parser<Q> parser, String hex, Compat compat) throws InvalidProtocolBufferException {
        return RequestParser.parse(parser, new ByteArrayInputStream(HexFormat.of().parseHex(hex)), (_, _) -> true, compat);
    }

    @Test
    void unknownFieldsAndGroupsAreDroppedAtAnyDepth() throws InvalidProtocolBufferException {
        TxnRequest request = parse(TxnRequest.parser(), "1209" + "1207" + "0a016b" + "7b08017c" + "7801", Compat.V3_5);
        assertEquals("120512030a016b", HexFormat.of().formatHex(request.toByteArray()));
    }

    @Test
    void deeplyNestedTransactionHasTooManyOperations() {
        ByteString txn = ByteString.EMPTY;
        for (int level = 0; level < 300; level++) {
            txn = field(TxnRequest.SUCCESS_FIELD_NUMBER, field(RequestOp.REQUEST_TXN_FIELD_NUMBER, txn));
        }
        String hex = HexFormat.of().formatHex(txn.toByteArray());
        assertEquals(Refusals.TOO_MANY_OPS, assertThrows(RefusedException.class, () -> parse(TxnRequest.parser(), hex, Compat.V3_5)).refusal());
        assertThrows(InvalidProtocolBufferException.class, () -> parse(TxnRequest.parser(), "1205", Compat.V3_5));
    }

    private static ByteString field(int number, ByteString content) {
        return UnknownFieldSet.newBuilder().addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build()).build().toByteString();
    }

    @Test
    void stringsHaveToBeUtf8From37() throws InvalidProtocolBufferException {
        assertEquals(2, parse(AuthRoleAddRequest.parser(), "0a0261e9", Compat.V3_6).getNameBytes().size());
        assertThrows(InvalidProtocolBufferException.class, () -> parse(AuthRoleAddRequest.parser(), "0a0261e9", Compat.V3_7));
        assertEquals(2, parse(PutRequest.parser(), "0a0261e9", Compat.V3_7).getKey().size());
    }
}
