package __package__;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaCheckTest {
    private static Optional<String> check(String key, String value) throws IOException {
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value.replace('\'', '"'))).build();
        return new SchemaCheck().checkPut(put, new CallContext(Runnable::run, ""));
    }

    @Test
    void matchingValueIsAllowed() throws IOException {
        assertEquals(Optional.empty(), check("/__name__/web", "{'host': 'a', 'port': 80}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{", "{'host': 'a'}", "{'host': 'a', 'port': 0}", "{'host': 'a', 'port': 80} 1",
        "{'host': 1, 'host': 'a', 'port': 80}"})
    void otherValueIsRefusedOnlyBelowThePrefix(String value) throws IOException {
        assertTrue(check("/__name__/web", value).isPresent());
        assertEquals(Optional.empty(), check("elsewhere", value));
    }
}
