package io.tenon.rollout.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.rollout.peer.PeerTrust.Mode;
import io.tenon.rollout.peer.ReportExchange.Pace;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.rules.RolloutMachine.Answer;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 1 asks member 2. */
class ReportExchangeTest {
    private static final PeerTrust VERIFIED = new PeerTrust(Mode.VERIFIED, true);
    private static final MemberReport REPORT = new MemberReport(3, ClusterRecord.NONE.with(new ClusterRecord.Version(3, 1)), true,
            new MemberReport.Status(Map.of(ChoiceSubject.ENGINE, "mvstore"), Optional.empty(), 1, Map.of()), Optional.empty(), Map.of(), Optional.empty(), true);

    private final List<PeerRequest> sent = new ArrayList<>();

    private record Book(String scheme) implements PeerBook {
        @Override
        public Page page() {
            return new Page(List.of(new PeerAddress(1, List.of(URI.create(scheme + "://m1:2380"))), new PeerAddress(2, List.of(URI.create(scheme + "://m2:2380")))),
                    Set.of());
        }

        @Override
        public Registration onChange(Runnable changed) {
            throw new UnsupportedOperationException("the exchange reads the page at each step");
        }
    }

    private ReportExchange member(NodeIdentity identity, String scheme, PeerTrust trust, Function<PeerRequest, PeerAnswer> peer) {
        var exchange = new ReportExchange(identity, new PeerAccess(new Book(scheme), (_, request, _, reply) -> {
            sent.add(request);
            reply.accept(peer.apply(request));
        }, _ -> OptionalLong.empty(), trust), () -> { }, Runnable::run);
        exchange.publish(REPORT);
        return exchange;
    }

    private ReportExchange asking(Function<PeerRequest, PeerAnswer> peer) {
        return member(new NodeIdentity(1, 7), "https", VERIFIED, peer);
    }

    private ReportExchange answering(NodeIdentity identity, String scheme, PeerTrust trust) {
        return member(identity, scheme, trust, _ -> PeerAnswer.text(503, "unused"));
    }

    private static List<Answer> round(ReportExchange exchange, long nowMillis) {
        List<Answer> answers = new ArrayList<>();
        exchange.ask(nowMillis, Pace.IDLE);
        exchange.receive((_, answer) -> answers.add(answer));
        return answers;
    }

    @ParameterizedTest
    @CsvSource({"https, VERIFIED, true, PRESENT", "https, VERIFIED, false, REFUSING", "http, VERIFIED, true, REFUSING", "http, INSECURE, false, PRESENT"})
    void recordCountsOnlyOverATrustedConnection(String scheme, Mode mode, boolean verifies, Presence expected) {
        PeerTrust trust = new PeerTrust(mode, verifies);
        PeerTrust careless = new PeerTrust(Mode.INSECURE, false);
        for (List<PeerTrust> sides : List.of(List.of(trust, careless), List.of(careless, trust))) {
            ReportExchange peer = answering(new NodeIdentity(2, 7), scheme, sides.getLast());
            Answer answer = round(member(new NodeIdentity(1, 7), scheme, sides.getFirst(), peer::answer), 0).getFirst();
            assertEquals(expected, answer.presence());
            assertEquals(Optional.of(expected == Presence.PRESENT ? REPORT : REPORT.statusOnly()), answer.report());
        }
    }

    @ParameterizedTest
    @CsvSource({"https, VERIFIED, true, PRESENT", "https, VERIFIED, false, REFUSING", "http, VERIFIED, true, REFUSING", "https, OFF, true, REFUSING"})
    void unknownIdGetsNoMoreThanAMember(String scheme, Mode mode, boolean verifies, Presence expected) {
        ReportExchange peer = answering(new NodeIdentity(2, 7), scheme, new PeerTrust(mode, verifies));
        Answer answer = round(member(new NodeIdentity(9, 7), scheme, new PeerTrust(Mode.INSECURE, false), peer::answer), 0).getLast();
        assertEquals(Optional.of(expected == Presence.PRESENT ? REPORT : REPORT.statusOnly()), answer.report());
    }

    @Test
    void memberThatIsOffAsksNoPeer() {
        assertEquals(List.of(), round(member(new NodeIdentity(1, 7), "https", new PeerTrust(Mode.OFF, true), _ -> PeerAnswer.text(200, "")), 0));
    }

    @ParameterizedTest
    @CsvSource({"3, 7", "2, 8"})
    void reportOfAnotherMemberOrClusterIsIgnored(long member, long cluster) {
        Answer answer = round(asking(answering(new NodeIdentity(member, cluster), "https", VERIFIED)::answer), 0).getFirst();
        assertEquals(List.of(Presence.ABSENT, Optional.empty()), List.of(answer.presence(), answer.report()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{}", "{\"cluster\":7,\"member\":2,\"refusal\":null,\"report\":{}}", "{\"cluster\":1e999}", "[[[[[[[["})
    void malformedReportCountsAsNoAnswer(String body) {
        assertEquals(Presence.ABSENT, round(asking(_ -> PeerAnswer.of(200, "application/json", ByteString.copyFromUtf8(body))), 0).getFirst().presence());
    }

    @Test
    void blockedTransportCountsAsNoAnswer() {
        var exchange = new ReportExchange(new NodeIdentity(1, 7), new PeerAccess(new Book("https"), (_, request, _, _) -> sent.add(request),
                _ -> OptionalLong.empty(), VERIFIED), () -> { }, Runnable::run);
        assertEquals(List.of(), round(exchange, 0));
        assertEquals(Presence.ABSENT, round(exchange, ReportExchange.LOST_CALL_MILLIS).getFirst().presence());
        round(exchange, ReportExchange.IDLE_INTERVAL_MILLIS);
        assertEquals(2, sent.size());
    }

    @Test
    void slowFirstHandshakeGetsMoreTime() {
        ReportExchange peer = answering(new NodeIdentity(2, 7), "https", VERIFIED);
        var exchange = new ReportExchange(new NodeIdentity(1, 7), new PeerAccess(new Book("https"),
                (_, request, limit, reply) -> reply.accept(limit.toSeconds() < 6 ? PeerAnswer.text(503, "too slow") : peer.answer(request)),
                _ -> OptionalLong.empty(), VERIFIED), () -> { }, Runnable::run);
        assertEquals(Presence.ABSENT, round(exchange, 0).getFirst().presence());
        assertEquals(Presence.PRESENT, round(exchange, ReportExchange.IDLE_INTERVAL_MILLIS).getFirst().presence());
    }

    @Test
    void startingMemberIsNotTakenForEtcd() {
        assertEquals(Presence.FOREIGN, round(asking(_ -> PeerAnswer.text(404, "not found")), 0).getFirst().presence());
        ReportExchange peer = answering(new NodeIdentity(2, 7), "https", VERIFIED);
        sent.clear();
        ReportExchange exchange = asking(request -> sent.size() == 1 ? peer.answer(request) : PeerAnswer.text(404, "not found"));
        long later = ReportExchange.IDLE_INTERVAL_MILLIS;
        assertEquals(List.of(Presence.PRESENT, Presence.ABSENT, Presence.FOREIGN), List.of(0L, later, later + ReportExchange.FOREIGN_DELAY_MILLIS).stream()
                .map(now -> round(exchange, now).getFirst().presence()).toList());
    }

    @Test
    void newStampOfAPeerCausesALimitedNumberOfQuestions() {
        ReportExchange exchange = asking(answering(new NodeIdentity(2, 7), "https", VERIFIED)::answer);
        round(exchange, 0);
        assertEquals(List.of(), round(exchange, 1_000));
        for (long now = 1_000; now < 2_000; now++) {
            exchange.answer(new PeerRequest("GET", ReportExchange.PATH, "from=2&stamp=" + now, Map.of(), ByteString.EMPTY));
            round(exchange, now);
        }
        assertEquals(1 + 1_000 / ReportExchange.MIN_INTERVAL_MILLIS, sent.size());
        assertTrue(exchange.hasAskedAllSince(1_900));
    }
}
