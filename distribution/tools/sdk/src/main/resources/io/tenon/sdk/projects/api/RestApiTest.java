package __package__;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.spi.http.ClientKeys;
import io.tenon.spi.http.HttpApi;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RestApiTest {
    private final Map<ByteString, ByteString> stored = new HashMap<>();

    /** Has single keys, and no ranges. */
    private final class FakeKeys implements ClientKeys {
        @Override
        public RangeResponse range(RangeRequest request) {
            ByteString value = stored.get(request.getKey());
            return value == null ? RangeResponse.getDefaultInstance() : RangeResponse.newBuilder().addKvs(KeyValue.newBuilder().setValue(value)).build();
        }

        @Override
        public PutResponse put(PutRequest request) {
            stored.put(request.getKey(), request.getValue());
            return PutResponse.getDefaultInstance();
        }

        @Override
        public DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
            return DeleteRangeResponse.newBuilder().setDeleted(stored.remove(request.getKey()) == null ? 0 : 1).build();
        }

        @Override
        public TxnResponse txn(TxnRequest request) {
            throw new AssertionError("the API uses no transactions");
        }
    }

    private HttpApi.Response send(String method, String body) {
        return new RestApi().handle(new HttpApi.Request(method, "/api/__name__/a", Map.of(), Map.of(), ByteString.copyFromUtf8(body)), new FakeKeys());
    }

    @Test
    void valueIsReadUntilItIsDeleted() {
        assertEquals(204, send("PUT", "hello").status());
        assertEquals(Set.of(ByteString.copyFromUtf8("/__name__/a")), stored.keySet());
        assertEquals("hello", send("GET", "").body().toStringUtf8());
        assertEquals(204, send("DELETE", "").status());
        assertEquals(404, send("GET", "").status());
    }

    @Test
    void otherMethodIsRefused() {
        assertEquals(405, send("POST", "hello").status());
    }
}
