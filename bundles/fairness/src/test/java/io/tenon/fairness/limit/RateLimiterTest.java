package io.tenon.fairness.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.ClientLimits.Mode;
import io.tenon.spi.call.CallPermit;
import io.tenon.testkit.state.RecordedReply;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private final ManualTimer timer = new ManualTimer();
    private Mode mode = Mode.ENFORCE;
    private RateLimiter limiter = new RateLimiter(timer, () -> mode, 128 << 20);
    private long connection;

    private void limit(String flag) {
        limiter.configure(LimitFlags.rates(flag));
    }

    /** Each call comes by a new connection. */
    private RecordedReply<CallPermit> call(String user, Kind kind, int requestBytes, OptionalLong deadlineNanos) {
        Client client = new Client(Client.Edge.GRPC, user, "", "10.0.0.1", ++connection);
        return RecordedReply.of(reply -> limiter.admit(new ClientCall(client, kind, "", List.of(), "", requestBytes, timer.nowNanos(), deadlineNanos), reply));
    }

    private RecordedReply<CallPermit> call(String user, Kind kind) {
        return call(user, kind, 10, OptionalLong.empty());
    }

    private List<RecordedReply<CallPermit>> calls(String user, Kind kind, int count) {
        return Stream.generate(() -> call(user, kind)).limit(count).toList();
    }

    private static long done(List<RecordedReply<CallPermit>> replies) {
        return replies.stream().takeWhile(RecordedReply::done).map(RecordedReply::answer).toList().size();
    }

    @Test
    void callsBeyondTheRateAreDelayedInTheirOrder() {
        limit("a=100/s");
        List<RecordedReply<CallPermit>> replies = calls("a", Kind.WRITE, 500);
        assertEquals(100, done(replies));
        timer.pass(Duration.ofMillis(2_005));
        assertEquals(300, (double) done(replies), 1);
        assertFalse(call("a", Kind.GET).done(), "it overtakes none");
        timer.pass(Duration.ofMillis(2_100));
        assertEquals(500, done(replies));
        assertEquals(401, limiter.state().getFirst().delayed());
        assertEquals(0, limiter.waitingBytes());
        assertTrue(timer.isIdle());
    }

    @Test
    void clientWithinItsRateNeedsNoTimer() {
        limit("a=100/s,a=1MB/s");
        for (int count = 0; count < 1_000; count++) {
            call("a", Kind.GET).answer().release(CallOutcome.answered(1, 5_000));
            assertTrue(timer.isIdle());
            timer.pass(Duration.ofMillis(10));
        }
    }

    @Test
    void starLimitsEachOtherClientByItself() {
        limit("*=2/s,free=unlimited,a=3/s");
        assertEquals(List.of(3L, 2L, 2L, 9L), Stream.of("a", "b", "c", "free").map(user -> done(calls(user, Kind.GET, 9))).toList());
    }

    @Test
    void trialOfARolloutDoesNotWaitBehindRoot() {
        limit("*=1/s");
        calls("root", Kind.LIST, 100);
        List<Boolean> passed = Stream.of(0, 40312).map(port -> new Client(Client.Edge.GRPC, "root", Client.TRIAL_NAME, Client.LOCAL_HOST, port))
                .map(client -> new ClientCall(client, Kind.WRITE, "", List.of(), "", 10, timer.nowNanos(), OptionalLong.empty()))
                .map(call -> RecordedReply.<CallPermit>of(reply -> limiter.admit(call, reply)).done()).toList();
        assertEquals(List.of(true, false), passed, "the trial, and a real connection with its name");
    }

    @Test
    void renewalsAndOperatorsAreNeverDelayed() {
        limit("*=1/s");
        calls("a", Kind.WRITE, 5);
        for (Kind kind : List.of(Kind.RENEWAL, Kind.PROBE, Kind.ADMINISTRATION, Kind.SNAPSHOT, Kind.COMMAND)) {
            assertSame(CallPermit.NONE, call("a", kind).answer());
        }
    }

    @Test
    void largeAnswersDelayTheNextListsOneByOne() {
        limit("a=1MB/s");
        call("a", Kind.LIST).answer().release(CallOutcome.answered(1, 5_000_000));
        List<RecordedReply<CallPermit>> lists = calls("a", Kind.LIST, 10);
        timer.pass(Duration.ofMillis(3_900));
        assertEquals(0, done(lists));
        timer.pass(Duration.ofMillis(200));
        assertEquals(1, done(lists));
        lists.getFirst().answer().release(CallOutcome.answered(1, 5_000_000));
        timer.pass(Duration.ofSeconds(5));
        assertEquals(2, done(lists));
    }

    @Test
    void callIsRefusedBeforeItsDeadline() {
        limit("a=1/s");
        calls("a", Kind.WRITE, 10);
        RecordedReply<CallPermit> late = call("a", Kind.WRITE, 10, OptionalLong.of(timer.nowNanos() + Duration.ofSeconds(4).toNanos()));
        timer.pass(Duration.ofMillis(2_900));
        assertFalse(late.done());
        timer.pass(Duration.ofMillis(250));
        assertEquals(Refusals.TOO_MANY_REQUESTS, late.refusal());
        assertEquals(1, limiter.state().getFirst().refused());
    }

    @Test
    void cancelledCallsTakeNoTokens() {
        limit("a=1/s");
        List<RecordedReply<CallPermit>> replies = calls("a", Kind.WRITE, 3);
        replies.get(1).cancel();
        timer.pass(Duration.ofMillis(1_050));
        assertEquals(Refusals.REQUEST_CANCELED, replies.get(1).refusal());
        assertSame(CallPermit.NONE, replies.get(2).answer());
    }

    @Test
    void oneClientCannotTakeAllMemoryForWaiting() {
        limit("*=1/s");
        int megabyte = (1 << 20) - RateLimiter.CALL_OVERHEAD_BYTES;
        for (String user : List.of("a", "b", "c", "d")) {
            call(user, Kind.WRITE);
            for (int count = 0; count < 8; count++) {
                assertFalse(call(user, Kind.WRITE, megabyte, OptionalLong.empty()).done());
            }
            assertEquals(Refusals.TOO_MANY_REQUESTS, call(user, Kind.WRITE).refusal());
        }
        assertEquals(RateLimiter.MAX_WAITING_BYTES, limiter.waitingBytes());
        assertSame(CallPermit.NONE, call("e", Kind.WRITE).answer());
        assertEquals(Refusals.TOO_MANY_REQUESTS, call("e", Kind.WRITE).refusal());
    }

    @Test
    void waitingCallsTakeA32ndOfASmallHeap() {
        limiter = new RateLimiter(timer, () -> mode, 8 << 20);
        limit("*=1/s");
        for (int count = 0; count < 100; count++) {
            call("client" + count % 10, Kind.WRITE, (1 << 20) - RateLimiter.CALL_OVERHEAD_BYTES, OptionalLong.empty());
        }
        assertEquals(8 << 20, limiter.waitingBytes());
    }

    @Test
    void manyClientsDoNotFreeOneThatWaits() {
        limit("*=1/s");
        calls("a", Kind.GET, 2);
        for (int number = 0; number < 100_000; number++) {
            assertTrue(call("client" + number, Kind.GET).done());
        }
        assertEquals(RateLimiter.MAX_CLIENTS, limiter.clients());
        assertFalse(call("a", Kind.GET).done());
    }

    @Test
    void reportModeCountsAndDelaysNothing() {
        limit("a=10/s");
        List<RecordedReply<CallPermit>> before = calls("a", Kind.WRITE, 20);
        mode = Mode.REPORT;
        assertEquals(50, done(calls("a", Kind.WRITE, 50)));
        timer.pass(Duration.ofMillis(10));
        assertEquals(20, done(before));
        assertEquals(60, limiter.state().getFirst().delayed());
    }

    @Test
    void removalOfALimitReleasesItsCalls() {
        limit("a=1/s");
        List<RecordedReply<CallPermit>> replies = calls("a", Kind.WRITE, 100);
        limit("");
        timer.pass(Duration.ofMillis(10));
        assertEquals(100, done(replies));
    }

    /** How many of nine calls pass at once. */
    private long passed(String user, String host) {
        Client client = new Client(Client.Edge.GRPC, user, "", host, 1);
        ClientCall call = new ClientCall(client, Kind.GET, "", List.of(), "", 10, timer.nowNanos(), OptionalLong.empty());
        return done(Stream.generate(() -> RecordedReply.<CallPermit>of(reply -> limiter.admit(call, reply))).limit(9).toList());
    }

    @Test
    void addressMatchesInEveryNotation() {
        for (String name : List.of("::1", "[::1]", "0:0:0:0:0:0:0:1", "::/120", "[::]/64", "localhost")) {
            limit(name + "=2/s");
            assertEquals(2, passed("", "::1"), name);
            assertEquals(9, passed("", "0.0.0.1"), name);
            timer.pass(Duration.ofMinutes(1));
        }
        assertEquals(2, passed("", "127.0.0.1"));
        assertEquals(2, passed("localhost", "10.0.0.1"), "a user of this name");
    }

    @Test
    void eachHostHasTheLimitOfItsSmallestNetwork() {
        limit("*=1/s,10.0.0.0/8=2/s,10.0.0.9/24=3/s,10.0.0.1=4/s");
        assertEquals(List.of(4L, 3L, 3L, 2L, 1L),
                Stream.of("10.0.0.1", "10.0.0.2", "10.0.0.255", "10.0.1.0", "11.0.0.1").map(host -> passed("", host)).toList());
        assertEquals(1, passed("alice", "10.0.0.1"), "a client with a name is not known by its host");
    }

    @Test
    void nameThatOnlyResemblesAnAddressIsRecognized() {
        List<String> malformed = List.of("10.0.0.1:2379", "[::1]:2379", "localhost:2379", "10.0.0.0/33", "10.0.0.256", "fe80::1%eth0");
        assertEquals(malformed, Stream.concat(malformed.stream(), Stream.of("10.0.0.0/24", "[::1]", "localhost", "system:node:a", "10.0.0.1-agent", "*"))
                .filter(Network::isMalformed).toList());
    }
}
