package io.tenon.fairness.schedule;

import static io.tenon.fairness.schedule.SimulatedLoad.client;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.RecordedReply;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two members whose schedulers ask each other, and a third member that runs etcd. */
class ContentionProtocolTest {
    private static final long CLUSTER = -7;
    private static final URI DEAD = URI.create("http://dead");
    private static final Client HEAVY = client("heavy", 1);
    private static final List<PeerAddress> MEMBERS = LongStream.of(1, 2, 3).mapToObj(id -> new PeerAddress(id, List.of(DEAD, URI.create("http://m" + id))))
            .toList();

    private final TestMember first = new TestMember(1);
    private final TestMember second = new TestMember(2);
    private long nowNanos;
    private int questions;

    private final class TestMember implements ScheduledCall.Waiter {
        private final FairScheduler scheduler = new FairScheduler(Long.MAX_VALUE, Runnable::run, this::ask, 0);
        private final ContentionProtocol protocol;
        private final PeerEndpoint endpoint;

        TestMember(long id) {
            protocol = new ContentionProtocol(new LocalMember(id, CLUSTER), (base, request, _, reply) -> deliver(base, request, reply), () -> MEMBERS);
            endpoint = protocol.endpoint(flood -> {
                scheduler.onPeerFlood(flood, nowNanos);
                return scheduler.hasLighterFlow(flood.lane(), nowNanos);
            });
        }

        private void ask(Flood flood) {
            questions++;
            protocol.ask(flood, () -> scheduler.onPeerContention(flood.lane(), nowNanos));
        }

        ScheduledCall begin(Client client, String key) {
            List<KeyAccess> keys = List.of(KeyAccess.of(KeyAccess.Use.READ, ByteString.copyFromUtf8(key), ByteString.EMPTY));
            var call = new ScheduledCall(new ClientCall(client, ClientCall.Kind.WRITE, "", keys, "", 0, nowNanos, OptionalLong.empty()), Lane.WRITE, this);
            scheduler.admit(call, nowNanos);
            return call;
        }

        void serve(Client client, String key) {
            ScheduledCall slow = begin(client, key);
            nowNanos += 2 * AdaptiveWindow.SLOW_NANOS;
            scheduler.end(slow, CallOutcome.answered(1, 0), nowNanos);
        }

        boolean delaysFlood() {
            for (int i = 0; i < 2 * Flood.MIN_DEMAND; i++) {
                begin(HEAVY, "/pods/a");
            }
            scheduler.tick(nowNanos);
            return scheduler.hasWaitingCalls();
        }

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public void proceed() {
            // The calls of a flood stay open.
        }

        @Override
        public void refuse(Refusal refusal) {
            throw new AssertionError(refusal.text());
        }
    }

    private void deliver(URI base, PeerRequest request, Reply<PeerAnswer> reply) {
        switch (base.getHost()) {
            case "m1" -> first.endpoint.handle(request, reply);
            case "m2" -> second.endpoint.handle(request, reply);
            case "m3" -> reply.accept(PeerAnswer.text(404, "404 page not found"));
            default -> reply.refuse(Refusal.unknown("connection refused"));
        }
    }

    @ParameterizedTest
    @CsvSource({"quiet, /pods/b, true", "heavy, /leases/b, true", "heavy, /pods/b, false"})
    void floodWaitsForOtherFlowAtPeer(String user, String key, boolean delayed) {
        second.serve(client(user, 2), key);
        assertEquals(delayed, first.delaysFlood());
        assertEquals(1, questions);
    }

    @Test
    void clientThatArrivesAtPeerIsFoundInATenthOfASecond() {
        assertFalse(first.delaysFlood());
        second.serve(client("quiet", 2), "/leases/b");
        nowNanos += Duration.ofMillis(100).toNanos();
        assertTrue(first.delaysFlood());
    }

    @Test
    void fastLocalClientDoesNotHideLightFlowOfPeer() {
        assertFalse(first.delaysFlood());
        first.scheduler.end(first.begin(client("local", 3), "/leases/c"), CallOutcome.answered(1, 0), nowNanos);
        assertFalse(first.delaysFlood());
        second.serve(client("quiet", 2), "/leases/b");
        nowNanos += Contention.QUESTION_INTERVAL.toNanos();
        assertTrue(first.delaysFlood());
    }

    @Test
    void onlyFloodOfPeerAndNoQueryBeginsContention() {
        second.serve(client("quiet", 2), "/leases/b");
        assertFalse(second.scheduler.hasLighterFlow(Lane.WRITE, nowNanos + Contention.TIME.toNanos()));
        assertFalse(second.scheduler.hasLighterFlow(Lane.WRITE, nowNanos));
        assertTrue(first.delaysFlood());
        assertTrue(second.scheduler.hasLighterFlow(Lane.WRITE, nowNanos));
    }

    @Test
    void contendedPeerIsAskedLessOften() {
        second.serve(client("quiet", 2), "/leases/b");
        assertTrue(first.delaysFlood());
        nowNanos += Contention.QUESTION_INTERVAL.toNanos();
        assertTrue(first.delaysFlood());
        assertEquals(1, questions);
    }

    @Test
    void urlThatHasAnsweredIsTriedFirst() {
        List<String> hosts = new ArrayList<>();
        var protocol = new ContentionProtocol(new LocalMember(1, CLUSTER), (base, request, _, reply) -> {
            hosts.add(base.getHost());
            deliver(base, request, reply);
        }, () -> MEMBERS.subList(0, 2));
        Flood flood = new Flood(Lane.WRITE, 1, 1, Flood.MIN_DEMAND);
        protocol.ask(flood, () -> { });
        protocol.ask(flood, () -> { });
        assertEquals(List.of("dead", "m2", "m2"), hosts);
    }

    @Test
    void hangingPeerHasOneOpenQuestion() {
        List<Reply<PeerAnswer>> asked = new ArrayList<>();
        var protocol = new ContentionProtocol(new LocalMember(1, CLUSTER), (_, _, _, reply) -> asked.add(reply),
                () -> List.of(new PeerAddress(2, List.of(DEAD))));
        Flood flood = new Flood(Lane.WRITE, 1, 1, Flood.MIN_DEMAND);
        protocol.ask(flood, () -> { });
        protocol.ask(flood, () -> { });
        assertEquals(1, asked.size());
        asked.getFirst().refuse(Refusal.unknown("timeout"));
        protocol.ask(flood, () -> { });
        assertEquals(2, asked.size());
    }

    @Test
    void earlierClientOfIdlePeerDelaysNothing() {
        second.serve(client("quiet", 2), "/leases/b");
        nowNanos += Contention.TIME.toNanos();
        assertFalse(first.delaysFlood());
    }

    @Test
    void floodAtAllMembersIsFreeAfterQuietClientHasGone() {
        assertFalse(second.delaysFlood());
        second.serve(client("heavy", 2), "/leases/b");
        List<Boolean> delayed = List.of(first.delaysFlood(), second.delaysFlood());
        assertEquals(List.of(true, true), delayed);
        for (int seconds = 0; seconds < 10; seconds++) {
            nowNanos += Contention.CONTENDED_QUESTION_INTERVAL.toNanos();
            delayed = List.of(first.delaysFlood(), second.delaysFlood());
        }
        assertEquals(List.of(false, false), delayed);
    }

    @Test
    void ordinaryLoadAsksNoPeer() {
        for (int i = 1; i < Flood.MIN_DEMAND; i++) {
            first.begin(HEAVY, "/pods/a");
        }
        assertEquals(0, questions);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, cluster=fffffffffffffff9&lane=write&client=1&prefix=2&demand=500&later=1, 200",
        "PUT, cluster=fffffffffffffff9&lane=write&client=1&prefix=2&demand=500, 405",
        "GET, cluster=1&lane=write&client=1&prefix=2&demand=500, 412",
        "GET, cluster=fffffffffffffff9&lane=other&client=1&prefix=2&demand=500, 400",
        "GET, cluster=fffffffffffffff9&lane=write&client=1&prefix=2&demand=99999999999999999999, 400",
        "GET, '', 400"})
    void questionGetsItsStatus(String method, String query, int status) {
        PeerRequest request = new PeerRequest(method, "/tenon/contention", query, Map.of(), ByteString.EMPTY);
        assertEquals(status, RecordedReply.<PeerAnswer>of(reply -> first.endpoint.handle(request, reply)).answer().status());
    }
}
