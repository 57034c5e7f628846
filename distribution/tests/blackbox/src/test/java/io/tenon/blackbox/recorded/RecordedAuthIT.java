package io.tenon.blackbox.recorded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tenon.blackbox.SharedServer;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Users, roles and every type of call without a token, with an invalid token, as a user and as root: the answers must equal those recorded from etcd, byte by
 * byte.
 */
class RecordedAuthIT {
    private static final String AUTHENTICATE = "/etcdserverpb.Auth/Authenticate";
    /** Answers with ids, addresses, sizes or positions in a log: only their presence is checked. */
    private static final Set<String> OF_THEIR_OWN = Set.of("/v3lockpb.Lock/Lock", "/etcdserverpb.Lease/LeaseGrant", "/etcdserverpb.Lease/LeaseLeases",
            "/etcdserverpb.Cluster/MemberList", "/etcdserverpb.Maintenance/Hash", "/etcdserverpb.Maintenance/HashKV", "/etcdserverpb.Maintenance/Status");

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer("--bcrypt-cost", "4");
    private static final RawCalls CALLS = SHARED.client().calls();
    /** Tokens of this test by recorded token. */
    private static final Map<String, String> TOKENS = new HashMap<>(Map.of("bad.1", "bad.1"));

    @TestFactory
    Stream<DynamicTest> recordedCalls() {
        return RecordedCalls.steps("grpc_auth.json").stream()
                .map(step -> DynamicTest.dynamicTest(text(step, "step"), () -> responsesMatchRecordedOnes(step)));
    }

    private static String text(JsonObject step, String field) {
        return step.get(field).getAsString();
    }

    private static void responsesMatchRecordedOnes(JsonObject step) throws Exception {
        byte[] request = RecordedCalls.bytes(text(step, "request_hex"));
        if (step.has("first_response_hex")) {
            checkWatch(step, request);
            return;
        }
        RawCalls.Reply outcome = CALLS.unary(text(step, "rpc"), request, headers(step));
        if (text(step, "rpc").endsWith("/Status") && text(step, "grpc_message").contains("permission denied")) {
            // Since 3.5.32 every user may ask.
            assertTrue(outcome.status().isOk(), outcome.status().toString());
            return;
        }
        assertEquals(step.get("grpc_status").getAsInt(), outcome.status().getCode().value(), outcome.status().toString());
        assertEquals(text(step, "grpc_message"), Optional.ofNullable(outcome.status().getDescription()).orElse(""));
        List<String> recorded = step.getAsJsonArray("responses_hex").asList().stream().map(JsonElement::getAsString).toList();
        if (text(step, "rpc").equals(AUTHENTICATE) && outcome.status().isOk()) {
            checkToken(AuthenticateResponse.parseFrom(RecordedCalls.bytes(recorded.getFirst())),
                    AuthenticateResponse.parseFrom(outcome.messages().getFirst()));
        } else if (text(step, "rpc").endsWith("/Status") && outcome.status().isOk()) {
            assertEquals("3.5.33", StatusResponse.parseFrom(outcome.messages().getFirst()).getVersion());
        } else if (OF_THEIR_OWN.contains(text(step, "rpc"))) {
            assertEquals(recorded.size(), outcome.messages().size());
        } else {
            assertEquals(recorded, outcome.messages().stream().map(RecordedCalls::hex).toList());
        }
    }

    private static void checkToken(AuthenticateResponse recorded, AuthenticateResponse actual) {
        assertEquals(recorded.getHeader().toBuilder().clearRevision().build(), actual.getHeader().toBuilder().clearRevision().build());
        assertTrue(actual.getToken().matches("[a-zA-Z]{16}\\.\\d+"), actual.getToken());
        TOKENS.put(recorded.getToken(), actual.getToken());
    }

    private static Map<String, String> headers(JsonObject step) {
        Map<String, String> headers = new HashMap<>();
        if (step.has("metadata")) {
            step.getAsJsonObject("metadata").asMap().forEach((name, value) -> headers.put(name, TOKENS.get(value.getAsString())));
        }
        return headers;
    }

    /** The name of the step contains the user of the watch. */
    private static void checkWatch(JsonObject step, byte[] request) throws Exception {
        String who = text(step, "step").replaceFirst(".*\\[(.*)\\]", "$1");
        Map<String, String> headers = switch (who) {
            case "none" -> Map.of();
            case "bad" -> Map.of("token", "bad.1");
            default -> Map.of("token", TOKENS.get("WlNYTrLlyZMONVVf.44"));
        };
        RawCalls.Stream stream = CALLS.stream(text(step, "rpc"), headers);
        stream.send(request);
        assertEquals(List.of(text(step, "first_response_hex")), List.of(RecordedCalls.hex(stream.next())));
        stream.cancel();
    }
}
