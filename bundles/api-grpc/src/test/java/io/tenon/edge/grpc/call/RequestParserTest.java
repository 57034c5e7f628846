package io.tenon.edge.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tenon.api.config.Compat;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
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
    void stringsHaveToBeUtf8From37() throws InvalidProtocolBufferException {
        assertEquals(2, parse(AuthRoleAddRequest.parser(), "0a0261e9", Compat.V3_6).getNameBytes().size());
        assertThrows(InvalidProtocolBufferException.class, () -> parse(AuthRoleAddRequest.parser(), "0a0261e9", Compat.V3_7));
        assertEquals(2, parse(PutRequest.parser(), "0a0261e9", Compat.V3_7).getKey().size());
    }
}
