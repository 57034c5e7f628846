package io.tenon.runtime.member.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.proposal.SlowRequest;
import io.tenon.runtime.member.proposal.ProposalPipeline.PendingRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests go through a pipeline whose clock the test sets. */
class SlowRequestRecorderTest {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(7).toNanos();
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    private long nowNanos = 1_000_000_000L;
    private final ProposalPipeline pipeline = TestPipeline.of(1 << 20, TIMEOUT_NANOS, 100, () -> nowNanos);
    private final List<Proposal> given = new ArrayList<>();
    private final List<Object> answers = new ArrayList<>();

    SlowRequestRecorderTest() {
        pipeline.consensus().started((Consensus) Proxy.newProxyInstance(Consensus.class.getClassLoader(), new Class<?>[] {Consensus.class},
                (_, _, arguments) -> given.add((Proposal) arguments[0]) ? null : given));
    }

    private void pass(long millis) {
        nowNanos += Duration.ofMillis(millis).toNanos();
    }

    private void propose(String key) {
        pipeline.propose(InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))).build(), new Reply<>() {
            @Override
            public void accept(Object answer) {
                answers.add(answer);
            }

            @Override
            public void refuse(Refusal refusal) {
                answers.add(refusal);
            }
        });
    }

    /** A request with these times. */
    private void request(String key, long ring, long commit, long apply, long answer) {
        propose(key);
        pass(ring);
        Proposal proposal = given.removeLast();
        proposal.accepted(new LogMark(1, 1));
        pass(commit);
        PendingRequest pending = pipeline.take(proposal.data()).orElseThrow();
        pass(apply);
        Reply<Object> reply = pending.applied();
        pass(answer);
        reply.accept("done");
    }

    private List<SlowRequest> slowest() {
        return pipeline.slow().slowest(nowNanos, NOON);
    }

    private List<String> keys() {
        return slowest().stream().map(one -> one.key().toStringUtf8()).toList();
    }

    @Test
    void timeIsSplitIntoStages() {
        request("slow", 1, 20, 3, 4);
        pass(1_000);
        SlowRequest slow = slowest().getFirst();
        assertEquals(new SlowRequest.Parts(Duration.ofMillis(1), Duration.ofMillis(20), Duration.ofMillis(3), Duration.ofMillis(4)), slow.parts());
        assertEquals(Duration.ofMillis(28), slow.parts().total());
        assertEquals(NOON.minusSeconds(1), slow.answeredAt());
        assertEquals(SlowRequest.Outcome.APPLIED, slow.outcome());
        assertEquals(List.of("done"), answers);
    }

    @Test
    void onlySlowestRequestsAreKept() {
        for (int millis = 1; millis <= 2 * SlowRequestRecorder.MOST; millis++) {
            request("k" + millis, 0, millis, 0, 0);
        }
        assertEquals(SlowRequestRecorder.MOST, keys().size());
        assertEquals("k" + 2 * SlowRequestRecorder.MOST, keys().getFirst());
        assertEquals("k" + (SlowRequestRecorder.MOST + 1), keys().getLast());
        request("fast", 0, 1, 0, 0);
        assertTrue(!keys().contains("fast"));
    }

    @Test
    void oldRequestsExpire() {
        for (int count = 0; count < SlowRequestRecorder.MOST; count++) {
            request("old", 0, 500, 0, 0);
        }
        pass(SlowRequestRecorder.window().toMillis() / 2);
        request("younger", 0, 600, 0, 0);
        pass(SlowRequestRecorder.window().toMillis() / 2);
        pipeline.tick(nowNanos, LogMark.ZERO);
        assertEquals(List.of("younger"), keys());
        request("fast", 0, 1, 0, 0);
        assertEquals(List.of("younger", "fast"), keys());
        pipeline.slow().forget();
        assertEquals(List.of(), keys());
    }

    @Test
    void timedOutRequestIsRecorded() {
        propose("lost");
        pass(10);
        given.getLast().accepted(new LogMark(1, 1));
        pass(8_000);
        pipeline.tick(nowNanos, LogMark.ZERO);
        assertEquals(List.of(Refusals.REQUEST_TIMED_OUT), answers);
        SlowRequest lost = slowest().getFirst();
        assertEquals(SlowRequest.Outcome.TIMED_OUT, lost.outcome());
        assertEquals(Duration.ofMillis(10), lost.parts().ring());
        assertEquals(Duration.ofMillis(8_000), lost.parts().commit());
    }

    @Test
    void aLongKeyIsCut() {
        request("k".repeat(5_000), 0, 1, 0, 0);
        assertEquals(SlowRequestRecorder.MOST_KEY_BYTES, slowest().getFirst().key().size());
    }
}
