package io.tenon.audit;

import static io.tenon.audit.Calls.ALICE;
import static io.tenon.audit.Calls.access;
import static io.tenon.audit.Calls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.EtcdCalls;
import io.tenon.api.call.KeyAccess.Use;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditPolicyTest {
    private final AuditPolicy policy = new AuditPolicy("/other/, /s/");

    private static ClientCall read(String key, String end) {
        return call(ALICE, Kind.LIST, "Range", access(Use.READ, key, end));
    }

    @Test
    void readsRenewalsAndProbesAreNotCoveredByDefault() {
        var plain = new AuditPolicy("");
        assertEquals(List.of(Kind.GET, Kind.LIST, Kind.WATCH, Kind.RENEWAL, Kind.PROBE),
                Stream.of(Kind.values()).filter(kind -> !plain.covers(call(ALICE, kind, "Any", access(Use.READ, "/s/a", "")))).toList());
    }

    @Test
    void rangeThatReachesIntoAPrefixIsCovered() {
        for (ClientCall read : List.of(read("/s/", ""), read("/s/a", "/z"), read("/r", "/s/\0"), read("\0", "\0"), read("/p", "/t"))) {
            assertTrue(policy.covers(read), read::toString);
        }
    }

    @Test
    void rangeBesideAPrefixIsNotCovered() {
        for (ClientCall read : List.of(read("/s", ""), read("/r", "/s/"), read("/s0", "\0"), read("/t", "/u"))) {
            assertFalse(policy.covers(read), read::toString);
        }
    }

    @Test
    void starCoversAllKeys() {
        assertTrue(new AuditPolicy("*").covers(read("any", "")));
    }

    @Test
    void directoryOfV2AboveAPrefixIsCovered() {
        assertTrue(policy.covers(call(new Client(Client.Edge.V2, "", "", "h", 1), Kind.LIST, "v2 get", access(Use.READ, "/", ""))));
    }

    private static ClientCall login(String user) {
        return EtcdCalls.describe(EtcdCalls.Arrival.now(ALICE), "Authenticate", AuthenticateRequest.newBuilder().setName(user).build());
    }

    @Test
    void onlyRootCanLogInWithoutOutput() {
        assertFalse(policy.requiresOutput(login("root")));
        assertTrue(policy.covers(login("root")));
        assertTrue(policy.requiresOutput(login("rooter")));
    }

    @Test
    void repairsNeedNoOutput() {
        assertFalse(policy.requiresOutput(call(ALICE, Kind.ADMINISTRATION, "Compact")));
        assertTrue(policy.requiresOutput(call(new Client(Client.Edge.CONSOLE, "", "", "h", 1), Kind.COMMAND, "undo")));
        assertTrue(policy.requiresOutput(call(ALICE, Kind.ADMINISTRATION, "UserAdd")));
    }
}
