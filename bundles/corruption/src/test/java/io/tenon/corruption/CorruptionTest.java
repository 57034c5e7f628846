package io.tenon.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.config.Compat;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The hashes that members send one another, as recorded from etcd 3.5, and how the leader compares them. */
class CorruptionTest {
    private static final Duration PERIOD = Duration.ofSeconds(10);

    private final CorruptionFixture member = new CorruptionFixture();
    private final ReportedVersion version = new ReportedVersion("0.1.0");
    private LeaderCheckLoop check = check(Compat.V3_6);
    private boolean isVoter = true;

    private LeaderCheckLoop check(Compat compat) {
        return new PeriodicCheck(member, member.requests(CorruptionFixture.SELF), PERIOD, new CorruptAlarm(member, compat));
    }

    @Test
    void patchReleaseIsToldAsTheVersion() {
        version.patchRelease = Optional.of(() -> Optional.of("0.1.1"));
        member.answers.add(hash(4, 1, -1));
        assertEquals("0.1.1", ask(get("{}")).header("X-Tenon-Version"));
    }

    @Test
    void hashIsAnsweredLikeEtcd() {
        member.answers.add(hash(4, 2_827_864_405L, -1));
        PeerAnswer answer = ask(get("{\"revision\":2}"));
        assertEquals(200, answer.status());
        assertEquals(2, member.askedRevisions.getLast());
        assertEquals("application/json", answer.header("Content-Type"));
        assertEquals("a223a46688bd050b", answer.header("X-Etcd-Cluster-Id"));
        assertEquals("0.1.0", answer.header("X-Tenon-Version"));
        assertEquals("{\"header\":{\"revision\":4},\"hash\":2827864405,\"compact_revision\":-1}", answer.body().toStringUtf8());
        member.answers.add(HashKVResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(9)).setHash(1).setCompactRevision(3)
                .setHashRevision(9).build());
        assertEquals("{\"header\":{\"revision\":9},\"hash\":1,\"compact_revision\":3,\"hash_revision\":9}", ask(get("{}")).body().toStringUtf8());
    }

    /** Without the header, the asking member would take this one for etcd. */
    private static void assertRefusedAsTenon(String text, PeerAnswer answer) {
        PeerAnswer ofEtcd = PeerAnswer.text(400, text);
        Map<String, String> headers = new HashMap<>(ofEtcd.headers());
        headers.put("X-Tenon-Version", "0.1.0");
        assertEquals(new PeerAnswer(400, headers, ofEtcd.body()), answer);
    }

    @Test
    void invalidRequestsAreRefusedLikeEtcd() {
        assertEquals(PeerAnswer.text(400, "error unmarshalling request"), ask(get("")));
        member.answers.add(Refusals.FUTURE_REVISION);
        assertRefusedAsTenon("mvcc: required revision is a future revision", ask(get("{\"revision\":999}")));
        member.answers.add(Refusals.COMPACTED);
        assertRefusedAsTenon("mvcc: required revision has been compacted", ask(get("{\"revision\":1}")));
        PeerAnswer post = ask(new PeerRequest("POST", "/members/hashkv", "", Map.of("X-Etcd-Cluster-ID", "1"), ByteString.EMPTY));
        assertEquals(405, post.status());
        assertEquals("GET", post.header("Allow"));
        assertEquals("Method Not Allowed\n", post.body().toStringUtf8());
        assertEquals(PeerAnswer.text(412, "cluster ID mismatch"),
                ask(new PeerRequest("GET", "/members/hashkv", "", Map.of("X-Etcd-Cluster-Id", "1"), ByteString.copyFromUtf8("{}"))));
    }

    @Test
    void answerIsParsedAsWritten() {
        for (HashKVResponse response : List.of(hash(4, 4_178_063_679L, -1), hash(9, 0, 0), hash(9, 7, 5))) {
            assertEquals(HashAnswer.of(response), HashAnswer.read(HashAnswer.write(response).toStringUtf8()));
        }
        assertThrows(IllegalArgumentException.class, () -> HashAnswer.read("not json"));
    }

    @Test
    void equalHashesRaiseNoAlarm() {
        round(hash(8, 77, 3), hash(8, 77, 3), told(8, 77, 3), told(12, 77, 3));
        assertEquals(List.of(2L), member.alarmed, "its revision is beyond what the leader has applied");
        member.alarmed.clear();
        round(hash(8, 77, 3), hash(12, 99, 3), told(8, 77, 3), told(12, 77, 3));
        assertEquals(List.of(), member.alarmed);
        assertEquals("{\"revision\":8}", member.lastQuestion.body().toStringUtf8());
        assertEquals("a223a46688bd050b", member.lastQuestion.header("X-Etcd-Cluster-ID"));
    }

    @Test
    void differingMemberRaisesAlarm() {
        round(hash(8, 77, 3), hash(8, 77, 3), told(8, 78, 3), told(8, 77, 3));
        assertEquals(List.of(3L), member.alarmed);
        member.alarmed.clear();
        round(hash(8, 77, 3), hash(8, 77, 3), told(8, 78, 2), told(8, 5, 4));
        assertEquals(List.of(2L), member.alarmed, "hashes of other compactions say nothing, compactions the leader does not know do");
        member.alarmed.clear();
        round(hash(8, 77, 3), hash(8, 76, 3), told(8, 77, 3), told(8, 77, 3));
        assertEquals(List.of(1L), member.alarmed, "the leader itself");
    }

    @Test
    void compactionOfAnEmptyKeyspaceRaisesNoAlarm() {
        member.keyCount = 0;
        round(hash(8, 77, 8), hash(8, Judgement.NO_KEYS, 8), told(8, Judgement.NO_KEYS, 8), told(8, 77, 8));
        assertEquals(List.of(), member.alarmed);
        round(hash(8, 77, -1), hash(8, 76, -1), told(8, 77, -1), told(8, 77, -1));
        assertEquals(List.of(1L), member.alarmed, "without a compaction no row may go");
    }

    @Test
    void slowerCompactionOfAPeerRaisesNoAlarm() {
        member.keyCount = 0;
        round(hash(8, Judgement.NO_KEYS, 7), hash(8, Judgement.NO_KEYS, 7), told(8, 77, 7), told(8, Judgement.NO_KEYS, 7));
        assertEquals(List.of(), member.alarmed);
        round(hash(8, Judgement.NO_KEYS, 7), hash(8, Judgement.NO_KEYS, 7), told(9, 77, 7), told(8, Judgement.NO_KEYS, 7));
        assertEquals(List.of(3L), member.alarmed, "revisions are still compared");
    }

    @Test
    void learnerTellsNoHashThatCanRaiseAnAlarm() {
        round(hash(8, 77, 3), hash(8, 77, 3), told(8, 77, 3), told(8, 77, 3));
        PeerRequest ofEtcd = new PeerRequest("GET", "/members/hashkv", "", Map.of("User-Agent", "Go-http-client/1.1"), ByteString.copyFromUtf8("{}"));
        member.answers.addAll(List.of(hash(4, 1, -1), hash(4, 1, -1), hash(4, 1, -1)));
        assertEquals(List.of(200, 200), List.of(ask(ofEtcd).status(), ask(member.lastQuestion).status()));
        isVoter = false;
        assertEquals(List.of(503, 503, 200), List.of(ask(ofEtcd).status(), ask(member.lastQuestion).status(), ask(get("{}")).status()));
    }

    @Test
    void alarmOfVersion35NamesNoMember() {
        check = check(Compat.V3_5);
        round(hash(8, 77, 3), hash(8, 77, 3), told(8, 78, 3), told(8, 77, 3));
        assertEquals(List.of(0L), member.alarmed, "as 3.5.16 was seen to do");
    }

    @Test
    void unavailableMemberIsSkipped() {
        round(hash(8, 77, 3), hash(8, 77, 3), PeerAnswer.text(404, "404 page not found"), told(8, 78, 3));
        assertEquals(List.of(2L), member.alarmed);
        member.answers.add(Refusals.TOO_MANY_REQUESTS);
        member.pass(check, PERIOD);
        member.alarmed.clear();
        round(hash(8, 77, 3), hash(8, 77, 3), told(8, 77, 3), told(8, 77, 3));
        assertEquals(List.of(), member.alarmed);
        assertEquals(check.wakeAtNanos(), member.nowNanos + PERIOD.toNanos());
    }

    @Test
    void onlyLeaderComparesHashes() {
        member.leader(2);
        member.pass(check, PERIOD);
        member.pass(check, PERIOD);
        assertEquals(List.of(), member.askedRevisions);
        assertTrue(member.peerReplies.isEmpty());
    }

    /** A whole round: the leader's two hashes and what the others told, last member first. */
    private void round(HashKVResponse first, HashKVResponse second, PeerAnswer third, PeerAnswer other) {
        member.answers.add(first);
        member.answers.add(second);
        member.pass(check, PERIOD);
        List<Reply<PeerAnswer>> replies = member.takePeerReplies();
        replies.get(1).accept(third);
        replies.get(0).accept(other);
        member.settle(check);
    }

    private PeerAnswer ask(PeerRequest request) {
        return RecordedReply.<PeerAnswer>of(reply -> new HashEndpoint(member.keys, CorruptionFixture.SELF, counts -> counts.accept(isVoter), version)
                .handle(request, reply)).answer();
    }

    private static PeerRequest get(String body) {
        return new PeerRequest("GET", "/members/hashkv", "", Map.of(), ByteString.copyFromUtf8(body));
    }

    private static HashKVResponse hash(long revision, long hash, long compactRevision) {
        return HashKVResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revision)).setHash((int) hash)
                .setCompactRevision(compactRevision).build();
    }

    private static PeerAnswer told(long revision, long hash, long compactRevision) {
        return PeerAnswer.of(200, "application/json", HashAnswer.write(hash(revision, hash, compactRevision)));
    }
}
