package io.tenon.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.call.AdmittedCall;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.KeyAccess.Branch;
import io.tenon.api.call.KeyAccess.Use;
import io.tenon.api.call.LoadReports.Load;
import io.tenon.api.call.LoadReports.LoadReport;
import io.tenon.api.call.LoadReports.LoadRow;
import io.tenon.api.call.LoadReports.Measure;
import io.tenon.api.call.LoadReports.Query;
import io.tenon.api.call.LoadReports.Source;
import io.tenon.api.call.LoadReports.View;
import io.tenon.api.history.KeyRecovery.TimedRevisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.spi.call.FilterChain;
import io.tenon.spi.state.Change;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.testkit.RecordedMetrics;
import io.tenon.testkit.state.RecordedReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LoadRecorderTest {
    private static final Instant START = Instant.parse("2026-01-31T02:00:00Z");
    private static final long MILLI = 1_000_000;

    private long nowNanos;
    private Duration clockError = Duration.ZERO;
    private boolean isLearner;
    private final Store store = new Store();
    private final LoadRecorder recorder = new LoadRecorder(
            new LoggedChanges(store, (from, to) -> Optional.of(new TimedRevisions(from, to, 11, 2_510)), () -> nowNanos), () -> isLearner, () -> nowNanos,
            this::now);

    /** Every tenth of its 3,000 revisions deletes a node, and the others put a pod. */
    private final class Store implements KeyHistory {
        long compacted = -1;
        boolean isReplaced;
        Duration pageTime = Duration.ZERO;

        @Override
        public long revision() {
            return 3_000;
        }

        @Override
        public long compactRevision() {
            return compacted;
        }

        @Override
        public Page read(Place place, int maxRevisions, long maxBytes) {
            long from = place.revision();
            if (from < compacted) {
                throw Refusals.COMPACTED.asException();
            }
            if (isReplaced) {
                throw new EngineClosedException();
            }
            pass(pageTime);
            return new Page(LongStream.range(from, from + maxRevisions).mapToObj(revision -> new Revision(revision, 0, List.of(revision % 10 == 0
                    ? new Change(Change.Type.DELETE, bytes("/registry/minions/n"), bytes("n"), false)
                    : new Change(Change.Type.PUT, bytes("/registry/pods/a/b"), bytes("pod"), false)))).toList(), Place.of(from + maxRevisions), revision());
        }

        @Override
        public Optional<ByteString> valueBefore(ByteString key, long revision) {
            throw new AssertionError("top needs no earlier values");
        }

        @Override
        public DeletedPage deleted(Place from, long toRevision) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long deletedFrom() {
            return Long.MAX_VALUE;
        }

        @Override
        public List<KeyRevision> revisions(ByteString key) {
            return List.of();
        }
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private Instant now() {
        return START.plusNanos(nowNanos).plus(clockError);
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
    }

    private ClientCall call(String user, Kind kind, KeyAccess... keys) {
        return new ClientCall(new Client(Client.Edge.GRPC, user, "", "10.0.0.1", 4000), kind, "Op", List.of(keys), "", 10, nowNanos - MILLI,
                OptionalLong.empty());
    }

    private ClientCall read(String user, String key) {
        return call(user, Kind.GET, KeyAccess.of(Use.READ, bytes(key), ByteString.EMPTY));
    }

    private void answer(ClientCall call, long responseBytes) {
        recorder.onEnd(new EndedCall(call, CallOutcome.answered(1, responseBytes), 0, nowNanos));
    }

    private LoadReport report(View view, Measure measure, Instant from, Instant to) {
        return recorder.report(new Query(view, measure, Optional.empty(), from, to, 3));
    }

    private LoadReport recent(View view, Measure measure) {
        pass(Duration.ofMillis(1));
        return report(view, measure, now().minus(view.usualSpan()), now());
    }

    private static List<String> clients(LoadReport report) {
        return report.rows().stream().map(row -> row.client().orElseThrow()).toList();
    }

    @Test
    void rowNamesClientResourceAndKindWithItsSums() {
        answer(read("api", "/registry/pods/a/b"), 100);
        recorder.onEnd(new EndedCall(read("api", "/registry/pods/c/d"), CallOutcome.refused(Refusals.TOO_MANY_REQUESTS), MILLI / 2, nowNanos));
        assertEquals(List.of(new LoadRow(Optional.empty(), Optional.of("api"), Optional.empty(), Optional.of("/registry/pods/"), Optional.of("pods"),
                Optional.of("get Op"), new Load(2, 1, 20, 100, 2_000, 500, 0, 0, 60))), recent(View.REQUESTS, Measure.TIME).rows());
        assertEquals(Optional.of("10.0.0.1:4000"), recent(View.CONNECTIONS, Measure.TIME).rows().getFirst().address());
    }

    @Test
    void transactionCountsForTheBranchThatWasTaken() {
        ClientCall txn = call("a", Kind.WRITE, KeyAccess.of(Use.COMPARE, bytes("/lock/1"), ByteString.EMPTY),
                new KeyAccess(Use.PUT, bytes("/then/1"), ByteString.EMPTY, 1, Branch.SUCCESS),
                new KeyAccess(Use.READ, bytes("/else/1"), ByteString.EMPTY, 0, Branch.FAILURE));
        recorder.onEnd(new EndedCall(txn, new CallOutcome(Optional.empty(), 1, false, Branch.FAILURE, 0), 0, nowNanos));
        assertEquals(Optional.of("/else/"), recent(View.PREFIXES, Measure.CALLS).rows().getFirst().prefix());
    }

    @Test
    void commandsAreNotCounted() {
        answer(call("unix:root", Kind.COMMAND), 0);
        assertEquals(Load.NONE, recent(View.CLIENTS, Measure.CALLS).total());
    }

    @Test
    void heaviestOfEachMeasureSurvivesManyOtherClients() {
        answer(read("large", "/a/1"), 1 << 20);
        recorder.onEvents(read("watcher", "/a/1"), 3, 300);
        recorder.onEnd(new EndedCall(read("slow", "/a/1"), CallOutcome.answered(1, 0), 0, nowNanos + 1_900 * MILLI));
        for (int client = 0; client < 20_000; client++) {
            answer(read("c" + client, "/p" + client + "/1"), 0);
            if (client % 40 == 0) {
                answer(read("busy", "/a/1"), 0);
            }
        }
        pass(Duration.ofSeconds(4));
        answer(read("later", "/a/1"), 0);
        Map.of(Measure.BYTES, "large", Measure.WATCH, "watcher", Measure.TIME, "slow", Measure.CALLS, "busy")
                .forEach((measure, client) -> assertEquals(client, clients(recent(View.CLIENTS, measure)).getFirst(), measure.name()));
        LoadReport report = recent(View.REQUESTS, Measure.CALLS);
        assertEquals(20_503, report.total().calls());
        assertEquals(20_503, report.rest().calls() + report.rows().stream().mapToLong(row -> row.load().calls()).sum());
    }

    @Test
    void lateClientDisplacesRowsThatWereThereFirst() {
        for (int call = 0; call < 300 * 20; call++) {
            answer(read("early" + call / 20, "/a/1"), 0);
        }
        // Between two evictions it makes fewer calls than each early client has.
        for (int client = 0; client < 30_000; client++) {
            answer(read(client % 30 == 0 ? "late" : "c" + client, "/a/1"), 0);
        }
        assertEquals("late", clients(recent(View.CLIENTS, Measure.CALLS)).getFirst());
    }

    @Test
    void rowsStayBoundedWithEverNewClientsAndPrefixes() {
        for (int client = 0; client < 100_000; client++) {
            answer(read("c" + client, "/p" + client + "/1"), 0);
            // Two hours, and then a busy minute.
            pass(Duration.ofMillis(client < 72_000 ? 100 : 3));
        }
        Map<String, Double> metrics = RecordedMetrics.of(recorder);
        assertTrue(metrics.get("tenon_top_rows") < 25_000, metrics.toString());
        assertEquals(100_000, metrics.get("tenon_top_calls_total[kind, get]"));
        assertEquals(53, metrics.size());
    }

    @Test
    void longNamesAreShortenedAndStayApart() {
        answer(read("n".repeat(1 << 20) + 1, "/a/1"), 0);
        answer(read("n".repeat(1 << 20) + 2, "/a/1"), 0);
        assertEquals(List.of(64, 64), clients(recent(View.CLIENTS, Measure.CALLS)).stream().map(String::length).toList());
    }

    private void incidentAtTenPast() {
        for (int minute = 0; minute < 40; minute++) {
            answer(read("quiet", "/a/1"), 0);
            for (int call = 0; minute == 10 && call < 5; call++) {
                answer(read("loop", "/b/1"), 0);
            }
            pass(Duration.ofMinutes(1));
        }
    }

    @Test
    void pastIncidentIsFoundByItsMinute() {
        incidentAtTenPast();
        LoadReport minutes = recent(View.MINUTES, Measure.CALLS);
        assertEquals(List.of(40, 10, 1L), List.of(minutes.rows().size(), clients(minutes).indexOf("loop"), minutes.rest().calls()));
        assertEquals(Optional.of(START.plusSeconds(600)), minutes.rows().get(10).minute());
        LoadReport incident = report(View.CLIENTS, Measure.CALLS, START.plusSeconds(610), START.plusSeconds(660));
        assertEquals(List.of("loop", "quiet"), clients(incident));
        assertEquals(List.of(START.plusSeconds(600), START.plusSeconds(660), 6L), List.of(incident.from(), incident.to(), incident.total().calls()));
        assertEquals(List.of(), recent(View.CLIENTS, Measure.CALLS).rows());
    }

    @Test
    void recordsFollowAChangeOfTheClock() {
        incidentAtTenPast();
        clockError = Duration.ofHours(-3);
        assertEquals(Optional.of(START.plus(clockError).plusSeconds(600)), recent(View.MINUTES, Measure.CALLS).rows().get(10).minute());
    }

    @Test
    void spanOutsideOfTheRecordsIsRefusedOrNoted() {
        incidentAtTenPast();
        pass(Duration.ofMinutes(40));
        assertThrows(RefusedException.class, () -> report(View.CLIENTS, Measure.CALLS, START, START.plusSeconds(660)));
        assertThrows(RefusedException.class, () -> report(View.CLIENTS, Measure.CALLS, now().plusSeconds(1), now().plusSeconds(9)));
        assertThrows(RefusedException.class, () -> report(View.CLIENTS, Measure.CALLS, now(), now()));
        LoadReport partly = report(View.CLIENTS, Measure.CALLS, Instant.EPOCH, now());
        assertEquals(List.of("quiet"), clients(partly));
        assertTrue(partly.notes().getFirst().startsWith("Earlier calls are not recorded"));
        assertEquals(List.of(), recent(View.MINUTES, Measure.CALLS).notes());
    }

    @Test
    void callsOfManyThreadsAreAllCounted() throws InterruptedException {
        List<Thread> threads = IntStream.range(0, 20).mapToObj(thread -> Thread.ofPlatform().start(() ->
                IntStream.range(0, 1_000).forEach(call -> answer(read("c" + thread, "/p" + call % 300 + "/1"), 0)))).toList();
        for (Thread thread : threads) {
            RecordedMetrics.of(recorder);
            thread.join();
        }
        assertEquals(20_000, recent(View.KINDS, Measure.CALLS).rows().getFirst().load().calls());
    }

    @Test
    void learnerCountsTheLogAndSaysWhatItLacks() {
        isLearner = true;
        LoadReport report = recent(View.REQUESTS, Measure.TIME);
        assertEquals(List.of(Source.LOG, Measure.CALLS), List.of(report.source(), report.measure()));
        assertEquals(List.of("pods put 2250 6750", "nodes delete 250 250"), report.rows().stream()
                .map(row -> row.resource().orElseThrow() + " " + row.kind().orElseThrow() + " " + row.load().calls() + " " + row.load().requestBytes())
                .toList());
        assertEquals(1, report.notes().size());
        assertTrue(recent(View.CLIENTS, Measure.TIME).notes().getLast().contains("only its own calls"));
        assertThrows(RefusedException.class, () -> recorder.report(new Query(View.CLIENTS, Measure.TIME, Optional.of(Source.LOG), START, now(), 1)));
    }

    @Test
    void revisionsThatWereNotReadAreNoted() {
        isLearner = true;
        store.compacted = 111;
        store.pageTime = Duration.ofSeconds(2);
        LoadReport report = recent(View.KINDS, Measure.CALLS);
        assertEquals(2_000, report.total().calls());
        assertTrue(report.notes().get(1).startsWith("100 revisions of the span are compacted"), report.toString());
        assertTrue(report.notes().get(2).startsWith("The last 400 revisions"), report.toString());
    }

    @Test
    void longAnswerIsShownBeforeItsEndAndCountedOnce() {
        FilterChain chain = new FilterChain(0, () -> nowNanos);
        chain.add(recorder);
        AdmittedCall list = RecordedReply.<AdmittedCall>of(reply -> chain.admit(read("api", "/registry/pods/"), reply)).answer();
        for (int piece = 0; piece < 5; piece++) {
            pass(Duration.ofMillis(300));
            list.pause(100);
        }
        assertEquals(new Load(0, 0, 0, 400, 1_201_000, 0, 0, 0, 0), recent(View.REQUESTS, Measure.TIME).rows().getFirst().load());
        list.end(CallOutcome.answered(1, 500));
        assertEquals(new Load(1, 0, 10, 500, 1_502_000, 0, 0, 0, 31), recent(View.REQUESTS, Measure.TIME).rows().getFirst().load());
    }

    @Test
    void readingOfTheLogIsRefusedDuringAnUpdate() {
        isLearner = true;
        store.isReplaced = true;
        assertEquals(StatusCode.UNAVAILABLE, assertThrows(RefusedException.class, () -> recent(View.REQUESTS, Measure.CALLS)).refusal().code());
    }
}
