package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.HashResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A hash of the whole store takes a worker for long, and other clients' reads wait behind it. */
class AbandonedHashTest {

    @Test
    void storeIsNotHashedForACallerThatHasLeft(@TempDir Path folder) throws Exception {
        try (var member = new ServedMember(folder.resolve("data"), Map.of())) {
            RecordedReply<HashResponse> reply = new RecordedReply<>();
            member.maintenance.hash(new CallContext(Runnable::run, ""), reply);
            reply.cancel();
            member.stepUntil(reply::done);
            assertEquals(Refusals.REQUEST_CANCELED, reply.refusal());
        }
    }
}
