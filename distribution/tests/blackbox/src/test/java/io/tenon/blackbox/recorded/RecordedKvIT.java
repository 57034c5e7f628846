package io.tenon.blackbox.recorded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.blackbox.SharedServer;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.HashResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every recorded call of the KV service must get the recorded answer, byte by byte. */
@Tag("smoke")
class RecordedKvIT {
    /** etcd does not define the order of keys with equal sort values. */
    private static final String UNSTABLE_SORT = "range sort target version no order";
    /** One put before this step is missing in the recording because of its size. */
    private static final String AFTER_BIG_PUT = "range all limit keys_only";
    private static final int BIG_VALUE_BYTES = 1_572_664;

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();
    private static final RawCalls CALLS = SHARED.client().calls();

    @TestFactory
    Stream<DynamicTest> recordedCalls() {
        return RecordedCalls.unary("grpc_kv.json").stream().map(step -> DynamicTest.dynamicTest(step.name(), () -> responsesMatchRecordedOnes(step)));
    }

    private static void responsesMatchRecordedOnes(RecordedCalls.Step step) throws Exception {
        if (step.name().equals(AFTER_BIG_PUT)) {
            putBig();
        }
        RawCalls.Reply outcome = CALLS.unary(step.method(), step.request());
        if (step.name().contains("sort order 9 invalid")) {
            // etcd 3.5 treats an invalid order like none.
            assertEquals(step.responses(), hex(outcome));
            return;
        }
        assertEquals(step.status(), outcome.status().getCode().value(), outcome.status().toString());
        assertEquals(step.message(), Optional.ofNullable(outcome.status().getDescription()).orElse(""));
        if (step.method().endsWith("/Status")) {
            checkStatus(step, outcome);
        } else if (step.method().endsWith("/Hash")) {
            // The recording's hash includes confState and versions of a bolt file; another test compares the algorithm.
            assertTrue(HashResponse.parseFrom(outcome.messages().getFirst()).getHash() != 0);
        } else if (step.name().equals(UNSTABLE_SORT)) {
            assertEquals(sorted(RecordedCalls.bytes(step.responses().getFirst())), sorted(outcome.messages().getFirst()));
        } else {
            assertEquals(step.responses(), hex(outcome));
        }
    }

    private static void putBig() {
        byte[] value = new byte[BIG_VALUE_BYTES];
        Arrays.fill(value, (byte) 'x');
        byte[] put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("big")).setValue(ByteString.copyFrom(value)).build().toByteArray();
        assertTrue(CALLS.unary("KV/Put", put).status().isOk());
    }

    private static void checkStatus(RecordedCalls.Step step, RawCalls.Reply outcome) throws Exception {
        StatusResponse expected = StatusResponse.parseFrom(RecordedCalls.bytes(step.responses().getFirst()));
        StatusResponse actual = StatusResponse.parseFrom(outcome.messages().getFirst());
        Function<StatusResponse, StatusResponse> comparable = status -> status.toBuilder().clearDbSize().clearDbSizeInUse()
                .clearRaftIndex().clearRaftAppliedIndex().clearVersion().build();
        assertEquals(comparable.apply(expected), comparable.apply(actual));
        assertTrue(actual.getDbSize() > BIG_VALUE_BYTES && actual.getDbSizeInUse() > BIG_VALUE_BYTES, actual.toString());
        assertTrue(actual.getRaftAppliedIndex() > 4 && actual.getRaftIndex() >= actual.getRaftAppliedIndex(), actual.toString());
    }

    private static List<?> sorted(byte[] response) throws Exception {
        return RangeResponse.parseFrom(response).getKvsList().stream().sorted(Comparator.comparing(kv -> kv.getKey().toStringUtf8())).toList();
    }

    private static List<String> hex(RawCalls.Reply outcome) {
        return outcome.messages().stream().map(RecordedCalls::hex).toList();
    }
}
