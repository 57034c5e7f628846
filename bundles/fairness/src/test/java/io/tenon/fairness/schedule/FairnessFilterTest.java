package io.tenon.fairness.schedule;

import static io.tenon.fairness.schedule.SimulatedLoad.client;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.KeyAccess;
import io.tenon.spi.call.CallPermit;
import io.tenon.testkit.RecordedMetrics;
import io.tenon.testkit.state.RecordedReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The clock moves only when a test moves it; the timer is real. */
class FairnessFilterTest {
    private static final CallOutcome ANSWERED = CallOutcome.answered(1, 0);
    private static final Client HEAVY = client("heavy", 1);
    private static final int MAX_WAITING = 20_000;
    /** Shorter than the time after which a call counts as stalled. */
    private static final Duration DEADLINE = Duration.ofMillis(200);

    private final AtomicLong nowNanos = new AtomicLong();
    private final AtomicBoolean hasLeader = new AtomicBoolean(true);
    private final FairnessFilter filter = new FairnessFilter((_, _) -> { }, hasLeader::get, MAX_WAITING * ScheduledCall.OVERHEAD_BYTES, nowNanos::get);

    @AfterEach
    void stop() {
        filter.stop();
    }

    private ClientCall call(Client client, Kind kind, String key) {
        return new ClientCall(client, kind, "", List.of(KeyAccess.of(KeyAccess.Use.READ, ByteString.copyFromUtf8(key), ByteString.EMPTY)), "", 0,
                nowNanos.get(), OptionalLong.of(nowNanos.get() + DEADLINE.toNanos()));
    }

    private RecordedReply<CallPermit> send(Client client, Kind kind) {
        return RecordedReply.of(reply -> filter.admit(call(client, kind, "key"), reply));
    }

    private void serveQuietClient() {
        CallPermit slow = send(client("quiet", 2), Kind.GET).answer();
        nowNanos.addAndGet(2 * AdaptiveWindow.SLOW_NANOS);
        slow.release(ANSWERED);
    }

    @Test
    void heavyFlowIsNotDelayedWhileLightFlowIsFast() {
        for (int i = 0; i < 1_000; i++) {
            assertTrue(send(HEAVY, Kind.WRITE).done());
            if (i % 100 == 99) {
                send(client("quiet", 2), Kind.GET).answer().release(ANSWERED);
            }
        }
        assertEquals(1, metric("contended[lane, write]"));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "20, false"})
    void ownWorkOfLightCallIsNoDelay(int workMillis, boolean throttled) {
        for (int i = 0; i < 100; i++) {
            send(HEAVY, Kind.WRITE);
        }
        CallPermit slow = send(client("quiet", 2), Kind.GET).answer();
        nowNanos.addAndGet(Duration.ofMillis(21).toNanos());
        slow.release(worked(workMillis));
        assertEquals(throttled, Stream.generate(() -> send(HEAVY, Kind.WRITE)).limit(100).anyMatch(call -> !call.done()));
    }

    private static CallOutcome worked(int millis) {
        return new CallOutcome(Optional.empty(), 1, true, KeyAccess.Branch.ALWAYS, 0, Duration.ofMillis(millis).toNanos(), Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void oneSlowWriteDoesNotMakeItsFlowHeavy(int slowWrites, boolean light) {
        Client other = client("other", 3);
        for (int i = 0; i < slowWrites; i++) {
            send(other, Kind.WRITE).answer().release(worked(7));
        }
        fill(Kind.WRITE);
        assertEquals(light, send(other, Kind.WRITE).done());
    }

    /** Causes contention, and fills the window. The last call waits. */
    private List<RecordedReply<CallPermit>> fill(Kind kind) {
        List<RecordedReply<CallPermit>> calls = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            calls.add(send(HEAVY, kind));
        }
        serveQuietClient();
        while (calls.getLast().done() && calls.size() < 200) {
            calls.add(send(HEAVY, kind));
        }
        assertFalse(calls.getLast().done());
        return calls;
    }

    private double metric(String name) {
        return RecordedMetrics.of(filter).get("tenon_fairness_" + name);
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "LEASE", "GET", "LIST"})
    void waitingCallStartsWhenAnotherEnds(Kind kind) {
        List<RecordedReply<CallPermit>> calls = fill(kind);
        calls.get(calls.size() - 2).answer().release(ANSWERED);
        calls.getLast().answer();
        assertEquals(0, metric("waiting_bytes"));
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "LEASE", "GET", "LIST"}, mode = EnumSource.Mode.EXCLUDE)
    void otherKindsOfHeavyClientNeverWait(Kind kind) {
        List.of(Kind.WRITE, Kind.GET, Kind.LIST).forEach(this::fill);
        assertTrue(send(HEAVY, kind).done());
    }

    @Test
    void readsDoNotWaitWithoutLeader() {
        List<RecordedReply<CallPermit>> reads = List.of(fill(Kind.GET).getLast(), fill(Kind.LIST).getLast());
        // Filling a lane moves the clock. After that, a tick would start a write that had waited, in order to keep the least rate.
        RecordedReply<CallPermit> write = fill(Kind.WRITE).getLast();
        hasLeader.set(false);
        reads.forEach(RecordedReply::answer);
        assertFalse(write.done());
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "1000000, false"})
    void overlappingListsAreLightAfterShortAnswer(long responseBytes, boolean light) {
        fill(Kind.LIST);
        Client other = client("other", 3);
        send(other, Kind.LIST).answer().release(CallOutcome.answered(1, responseBytes));
        assertTrue(send(other, Kind.LIST).done());
        assertEquals(light, send(other, Kind.LIST).done());
    }

    @Test
    void cancelledCallLeavesQueue() {
        RecordedReply<CallPermit> waiting = fill(Kind.WRITE).getLast();
        waiting.cancel();
        assertEquals(Refusals.REQUEST_CANCELED, waiting.refusal());
        assertEquals(0, metric("waiting_calls[lane, write]"));
    }

    @Test
    void onlyHeaviestFlowIsRefusedNearDeadline() {
        RecordedReply<CallPermit> heavy = fill(Kind.WRITE).getLast();
        RecordedReply<CallPermit> lighter = send(client("lighter", 3), Kind.WRITE);
        for (int i = 0; i < 40; i++) {
            lighter = send(client("lighter", 3), Kind.WRITE);
        }
        assertFalse(lighter.done());
        nowNanos.addAndGet(DEADLINE.toNanos() * 9 / 10);
        assertEquals(Refusals.TOO_MANY_REQUESTS, heavy.refusal());
        lighter.answer();
        assertEquals(1, metric("refused_total[lane, write]"));
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "LIST"})
    void stalledCallsDoNotBlockTheirLane(Kind kind) {
        RecordedReply<CallPermit> cancelled = fill(kind).getLast();
        cancelled.cancel();
        cancelled.refusal();
        ClientCall withoutDeadline = new ClientCall(HEAVY, kind, "", call(HEAVY, kind, "key").keys(), "", 0, 0, OptionalLong.empty());
        RecordedReply<CallPermit> waiting = RecordedReply.of(reply -> filter.admit(withoutDeadline, reply));
        assertFalse(waiting.done());
        nowNanos.addAndGet(Duration.ofMillis(300).toNanos());
        waiting.answer();
    }

    @Test
    void piecesTakeTurnsAndEndedCallIsNotResumed() {
        List<CallPermit> lists = List.of(send(HEAVY, Kind.LIST).answer(), send(HEAVY, Kind.LIST).answer(), send(HEAVY, Kind.LIST).answer(),
                send(HEAVY, Kind.LIST).answer());
        List<CallPermit> resumed = new ArrayList<>();
        lists.forEach(list -> list.pause(1));
        lists.getFirst().resume(() -> { });
        serveQuietClient();
        lists.subList(1, 4).forEach(list -> list.resume(() -> resumed.add(list)));
        assertEquals(List.of(lists.get(1)), resumed);
        lists.get(2).release(CallOutcome.refused(Refusals.REQUEST_CANCELED));
        lists.get(1).pause(1);
        assertEquals(List.of(lists.get(1), lists.get(3)), resumed);
    }

    @ParameterizedTest
    @CsvSource({"10, true", "40, false"})
    void fewAnswersAreNotDelayedNearTheirDeadline(int lists, boolean passes) {
        List<CallPermit> permits = Stream.generate(() -> send(HEAVY, Kind.LIST).answer()).limit(lists).toList();
        permits.forEach(list -> list.pause(1));
        permits.getFirst().resume(() -> { });
        serveQuietClient();
        permits.subList(1, lists - 1).forEach(list -> list.resume(() -> { }));
        nowNanos.addAndGet(DEADLINE.toNanos() / 3);
        AtomicBoolean resumed = new AtomicBoolean();
        permits.getLast().resume(() -> resumed.set(true));
        assertEquals(passes, resumed.get());
    }

    @Test
    void burstLosesTheCostOfLongWritesBeforeIt() {
        for (int i = 0; i < 2; i++) {
            send(HEAVY, Kind.WRITE).answer().release(worked(7));
        }
        List<RecordedReply<CallPermit>> calls = fill(Kind.WRITE);
        List<RecordedReply<CallPermit>> burst = Stream.generate(() -> send(HEAVY, Kind.WRITE)).limit(10).toList();
        CallOutcome withoutTime = CallOutcome.refused(Refusals.REQUEST_CANCELED);
        calls.get(calls.size() - 2).answer().release(withoutTime);
        burst.getLast().answer();
    }

    @Test
    void loadThatBeginsUnevenlyContendsOnlyBriefly() {
        for (int i = 0; i < 100; i++) {
            send(HEAVY, Kind.WRITE);
        }
        CallPermit first = send(client("heavy", 2), Kind.WRITE).answer();
        send(client("heavy", 2), Kind.WRITE);
        first.release(ANSWERED);
        assertEquals(1, metric("contended[lane, write]"));
        nowNanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertEquals(0, metric("contended[lane, write]"));
    }

    @Test
    void queueEmptiesWhenContentionEnds() {
        fill(Kind.WRITE);
        nowNanos.addAndGet(Contention.TIME.toNanos());
        send(HEAVY, Kind.WRITE).answer();
        assertEquals(0, metric("contended[lane, write]"));
        assertEquals(0, metric("waiting_calls[lane, write]"));
    }

    @Test
    void stopStartsLongQueueOfCallsThatEndAtOnce() {
        fill(Kind.WRITE);
        AtomicInteger answered = new AtomicInteger();
        AtomicInteger refused = new AtomicInteger();
        for (int i = 0; i < MAX_WAITING; i++) {
            filter.admit(call(HEAVY, Kind.WRITE, "key"), Reply.of(permit -> {
                permit.release(ANSWERED);
                answered.incrementAndGet();
            }, refusal -> {
                assertSame(Refusals.TOO_MANY_REQUESTS, refusal);
                refused.incrementAndGet();
            }));
        }
        filter.stop();
        assertEquals(List.of(MAX_WAITING - 1, 1), List.of(answered.get(), refused.get()));
    }

    @Test
    void flowsAreBoundedAndForgotten() {
        for (int i = 0; i < 100_000; i++) {
            filter.admit(call(client("user" + i, i), Kind.GET, "/" + i + "/key"), Reply.of(permit -> permit.release(ANSWERED), _ -> { }));
        }
        assertEquals(3 * (Flow.MAX_PER_LEVEL + 1), metric("flows"));
        for (int i = 0; i < 3; i++) {
            nowNanos.addAndGet(Duration.ofSeconds(1).toNanos());
            serveQuietClient();
        }
        assertEquals(3, metric("flows"));
    }

    @Test
    void prefixIsTwoSegmentsThatEndWithSlash() {
        assertEquals(key("/registry/pods/"), key("/registry/pods/default/web"));
        assertNotEquals(key("/registry/pods/a"), key("/registry/leases/a"));
        assertEquals(key("/jobs/1"), key("/jobs/2"));
        assertEquals(key("a"), key("b".repeat(1 << 20) + "/"));
    }

    @Test
    void binaryKeyHasNoPrefix() {
        for (String hex : List.of("812f0000", "002f61")) {
            KeyAccess binary = KeyAccess.of(KeyAccess.Use.READ, ByteString.fromHex(hex), ByteString.EMPTY);
            assertEquals(key("a"), FlowKey.of(new ClientCall(HEAVY, Kind.GET, "", List.of(binary), "", 0, 0, OptionalLong.empty())));
        }
        assertNotEquals(key("/größe/a"), key("/grüße/a"));
    }

    private FlowKey key(String key) {
        return FlowKey.of(call(HEAVY, Kind.GET, key));
    }
}
