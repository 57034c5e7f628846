package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.Refusals;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of members whose first attempt passed its checks, and was lost with the leader. This member is the first of three healthy voters. */
class LostChangesTest {
    private static final long LEADER = 2;
    private static final long FOLLOWER = 3;
    private static final long LEARNER = 4;

    private final ClusterFixture fixture = ClusterFixture.bootstrapped(Compat.V3_5);

    @BeforeEach
    void addVoters() {
        for (long id : List.of(LEADER, FOLLOWER)) {
            fixture.change(Kind.ADD_VOTER, id, "{\"id\":%d,\"peerURLs\":[\"http://m%d:1\"],\"name\":\"m%d\"}".formatted(id, id, id));
            fixture.connectedNanos.put(id, Long.MAX_VALUE);
            fixture.calls.answers.put("http://m" + id + ":1/members", PeerAnswer.text(200, "[]"));
        }
        fixture.reconfiguration.loses = true;
    }

    /** Its connection stays open. */
    private void hang(long id) {
        fixture.calls.answers.remove("http://m" + id + ":1/members");
    }

    private void retry() {
        fixture.reconfiguration.lost.remove().run();
    }

    private RecordedReply<MemberRemoveResponse> remove(long id) {
        return RecordedReply.of(reply -> fixture.machine.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build(), ClusterFixture.CALL, reply));
    }

    private RecordedReply<MemberAddResponse> addVoter() {
        MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs("http://new:1").build();
        return RecordedReply.of(reply -> fixture.machine.memberAdd(request, ClusterFixture.CALL, reply));
    }

    @Test
    void changesSucceedAfterATransferOfLeadership() {
        RecordedReply<MemberRemoveResponse> removed = remove(FOLLOWER);
        retry();
        assertEquals(2, removed.answer().getMembersCount());
        RecordedReply<MemberAddResponse> added = addVoter();
        retry();
        assertEquals(3, added.answer().getMembersCount());
    }

    @Test
    void changesAreRefusedAfterTheLeaderHasEnded() {
        List<RecordedReply<?>> replies = List.of(remove(FOLLOWER), addVoter());
        fixture.connectedNanos.remove(LEADER);
        assertRefused(replies);
    }

    @Test
    void changesAreRefusedWhileTheOldLeaderHangs() {
        List<RecordedReply<?>> replies = List.of(remove(FOLLOWER), addVoter());
        hang(LEADER);
        assertRefused(replies);
    }

    private void assertRefused(List<RecordedReply<?>> replies) {
        for (RecordedReply<?> reply : replies) {
            retry();
            assertEquals(Refusals.UNHEALTHY_CLUSTER, reply.refusal());
        }
        assertEquals(List.of(), fixture.reconfiguration.logged);
    }

    @Test
    void hangingLeaderItselfIsRemoved() {
        RecordedReply<MemberRemoveResponse> reply = remove(LEADER);
        hang(LEADER);
        retry();
        assertEquals(2, reply.answer().getMembersCount());
    }

    @Test
    void updateIsRefusedIfItsLearnerWasPromoted() {
        fixture.change(Kind.ADD_LEARNER, LEARNER, "{\"id\":4,\"peerURLs\":[\"http://m4:1\"],\"isLearner\":true}");
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder().setID(LEARNER).addPeerURLs("http://m4:2").build();
        RecordedReply<MemberUpdateResponse> reply = RecordedReply.of(made -> fixture.machine.memberUpdate(request, ClusterFixture.CALL, made));
        fixture.change(Kind.ADD_VOTER, LEARNER, "{\"id\":4,\"peerURLs\":null,\"isPromote\":true}");
        retry();
        assertEquals(Refusals.LEADER_CHANGED, reply.refusal());
    }
}
