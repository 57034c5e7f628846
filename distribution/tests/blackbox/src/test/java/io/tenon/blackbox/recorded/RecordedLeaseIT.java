package io.tenon.blackbox.recorded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.v3lockpb.LockResponse;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recorded calls of the services Lease, Lock and Election. Ids that the server chose and elapsed times are compared by their meaning. */
class RecordedLeaseIT {
    private static final String EXPIRED = "lease 100 expired";
    /** Its key ends in an id. */
    private static final String LOCK_OF_A_NEW_LEASE = "lock no lease";
    /** This many leases have a TTL of two seconds, and may have expired when they are listed. */
    private static final int SHORT_LIVED = 3;

    @TempDir
    private Path directory;

    @Test
    void responsesMatchRecordedOnes() throws Exception {
        try (TenonServer server = TenonServer.start(directory.resolve("default.etcd")); RawCalls calls = new RawCalls(server.endpoint())) {
            List<RecordedCalls.Step> steps = RecordedCalls.unary("grpc_lease_lock_election.json");
            for (RecordedCalls.Step step : steps) {
                if (step.name().equals(EXPIRED)) {
                    awaitExpiry(calls, step);
                }
                check(step, calls.unary(step.method(), step.request()));
            }
        }
    }

    private static void check(RecordedCalls.Step step, RawCalls.Reply outcome) throws Exception {
        assertEquals(step.status(), outcome.status().getCode().value(), step.name() + ": " + outcome.status());
        assertEquals(step.message(), Optional.ofNullable(outcome.status().getDescription()).orElse(""), step.name());
        if (outcome.status().getCode() != Status.Code.OK) {
            return;
        }
        byte[] expected = RecordedCalls.bytes(step.responses().getFirst());
        byte[] actual = outcome.messages().getFirst();
        if (step.method().endsWith("/LeaseTimeToLive")) {
            checkTimeToLive(step, LeaseTimeToLiveResponse.parseFrom(expected), LeaseTimeToLiveResponse.parseFrom(actual));
        } else if (step.method().endsWith("/LeaseLeases")) {
            int missing = LeaseLeasesResponse.parseFrom(expected).getLeasesCount() - LeaseLeasesResponse.parseFrom(actual).getLeasesCount();
            assertTrue(missing >= 0 && missing <= SHORT_LIVED, step.name() + " lacks " + missing);
        } else if (step.name().equals("grant ttl0 id0") || step.name().equals("grant ttl -1")) {
            checkChosenId(LeaseGrantResponse.parseFrom(expected), LeaseGrantResponse.parseFrom(actual));
        } else if (step.name().equals(LOCK_OF_A_NEW_LEASE)) {
            assertEquals(withoutId(LockResponse.parseFrom(expected)), withoutId(LockResponse.parseFrom(actual)));
        } else {
            assertEquals(RecordedCalls.hex(expected), RecordedCalls.hex(actual), step.name());
        }
    }

    private static void checkChosenId(LeaseGrantResponse expected, LeaseGrantResponse actual) {
        assertNotEquals(0, actual.getID());
        assertEquals(0x694dL, actual.getID() >>> 48);
        assertEquals(expected.toBuilder().clearID().build(), actual.toBuilder().clearID().build());
    }

    private static LockResponse withoutId(LockResponse response) {
        return response.toBuilder().setKey(response.getKey().substring(0, "lk/694d".length())).build();
    }

    private static void checkTimeToLive(RecordedCalls.Step step, LeaseTimeToLiveResponse expected, LeaseTimeToLiveResponse actual) {
        assertEquals(expected.getGrantedTTL(), actual.getGrantedTTL(), step.name());
        assertEquals(new HashSet<>(expected.getKeysList()), new HashSet<>(actual.getKeysList()), step.name());
        assertEquals(expected.getHeader(), actual.getHeader(), step.name());
        assertTrue(actual.getTTL() <= expected.getTTL() + 1 && (expected.getTTL() == -1) == (actual.getTTL() == -1), step.name() + ": " + actual);
    }

    /** Leases expire some time after their TTL; the recording waited for it. */
    private static void awaitExpiry(RawCalls calls, RecordedCalls.Step step) {
        byte[] request = LeaseTimeToLiveRequest.newBuilder().setID(100).build().toByteArray();
        Await.value("the end of lease 100", () -> LeaseTimeToLiveResponse.parseFrom(calls.unary(step.method(), request).first()).getTTL(), ttl -> ttl == -1);
    }
}
