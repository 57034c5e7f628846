package io.tenon.rollout.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.rollout.peer.PeerTrust.Mode;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.RecordCodec;
import io.tenon.spi.transport.PeerAnswer;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The host name of each peer says how it answers. */
class RecordQueryTest {
    private static final ClusterRecord CHOICES = ClusterRecord.NONE.with(new ClusterRecord.Version(3, 1));

    private static PeerAnswer report(ClusterRecord record, Optional<String> obstacle) {
        var report = new MemberReport(3, record, true, new MemberReport.Status(Map.of(), obstacle, 1, Map.of()), Optional.empty(), Map.of(), Optional.empty(),
                true);
        return PeerAnswer.of(200, "application/json",
                ByteString.copyFromUtf8(RecordCodec.encode(new ReportExchange.ReportMessage(7, 2, 1, Optional.empty(), report))));
    }

    private static List<RecordQuery.PeerReport> ask(Mode mode, String scheme, String peers) throws IOException, InterruptedException {
        return new RecordQuery((url, _, _, reply) -> {
            switch (url.getHost()) {
                case "chosen" -> reply.accept(report(CHOICES, Optional.empty()));
                case "serving" -> reply.accept(report(ClusterRecord.NONE, Optional.empty()));
                case "new" -> reply.accept(report(ClusterRecord.NONE, Optional.of("it starts")));
                case "etcd" -> reply.accept(PeerAnswer.text(404, "not found"));
                case "failing" -> reply.accept(PeerAnswer.text(503, "not served at the moment"));
                default -> reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, "connection refused"));
            }
        }, new PeerTrust(mode, true)).reports(Stream.of(peers.split(" ", -1)).map(host -> URI.create(scheme + "://" + host + ":2380")).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"down", "down down", "failing", "failing etcd", "failing new"})
    void unknownChoicesHoldTheJoin(String peers) {
        String message = assertThrows(IOException.class, () -> ask(Mode.VERIFIED, "https", peers)).getMessage();
        assertTrue(message.contains("https://" + peers.split(" ", -1)[0] + ":2380") && message.contains("--tenon-rollout=off"), message);
    }

    @ParameterizedTest
    @CsvSource({"VERIFIED, https, chosen down, 1", "VERIFIED, https, failing chosen, 1", "VERIFIED, https, failing serving, 1", "VERIFIED, https, etcd down, 0",
        "VERIFIED, http, failing down, 0", "OFF, https, chosen, 0"})
    void otherPeersDoNotHoldTheJoin(Mode mode, String scheme, String peers, int reports) throws Exception {
        assertEquals(reports, ask(mode, scheme, peers).size());
    }

    @ParameterizedTest
    @CsvSource({"https, false", "http, true"})
    void reportOverAnUnverifiedConnectionIsDistrusted(String scheme, boolean isDistrusted) throws Exception {
        assertEquals(isDistrusted, ask(Mode.VERIFIED, scheme, "chosen").getFirst().distrust().isPresent());
    }
}
