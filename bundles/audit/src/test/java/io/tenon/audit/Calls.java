package io.tenon.audit;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.cluster.NodeIdentity;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Calls as the edges describe them. */
final class Calls {
    static final Client ALICE = new Client(Client.Edge.GRPC, "alice", "", "10.0.0.1", 40312);
    static final InstantSource CLOCK = InstantSource.fixed(Instant.parse("2026-03-01T12:00:00.042Z"));

    private Calls() {
    }

    static AuditLines lines() {
        return new AuditLines(new NodeIdentity(0xa1, 0xc1), "m1", CLOCK);
    }

    static KeyAccess access(KeyAccess.Use use, String key, String end) {
        return KeyAccess.of(use, ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(end));
    }

    static ClientCall call(Client client, ClientCall.Kind kind, String operation, KeyAccess... keys) {
        return new ClientCall(client, kind, operation, List.of(keys), "", 0, 0, OptionalLong.empty());
    }

    static ClientCall put(String key) {
        return call(ALICE, ClientCall.Kind.WRITE, "Put", access(KeyAccess.Use.PUT, key, ""));
    }

    static EndedCall changed(ClientCall call, long revision) {
        return new EndedCall(call, new CallOutcome(Optional.empty(), revision, true, KeyAccess.Branch.ALWAYS, 0), 0, 0);
    }

    static EndedCall refused(ClientCall call, Refusal refusal) {
        return new EndedCall(call, CallOutcome.refused(refusal), 0, 0);
    }
}
