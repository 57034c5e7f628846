package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.cluster.ConfStateJson;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.api.consensus.ConfState;
import io.tenon.spi.storage.Bucket;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateResponse;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Configuration changes, in the order in which etcd 3.5.30 logged them, and the rows they leave. */
class MembershipTest {
    private static final long M1 = 5249817134729398576L;
    private static final long LEARNER = 8892927503601074867L;
    private static final String OTHER_VOTER = "{\"id\":6,\"peerURLs\":[\"http://other\"]}";
    private static final String ADD_LEARNER = "{\"id\":8892927503601074867,\"peerURLs\":[\"http://127.0.0.1:41823\"],\"isLearner\":true}";
    private static final String PROMOTE = "{\"id\":8892927503601074867,\"peerURLs\":null,\"isPromote\":true}";
    private static final List<String> REMOVED = List.of("the member has been permanently removed from the cluster");
    private final ClusterFixture fixture = ClusterFixture.bootstrapped(Compat.V3_5);

    @Test
    void firstEntryWritesRowsLikeEtcd() {
        fixture.node.within(context -> fixture.machine.storeConfState(context, ConfState.ofVoters(List.of(StateNode.MEMBER_ID))));
        assertEquals(Optional.of(ClusterFixture.BOOTSTRAP), fixture.row(Bucket.MEMBERS, "8e9e05c52164694d"));
        assertEquals(Optional.of("{\"voters\":[10276657743932975437],\"auto_leave\":false}"), fixture.row(Bucket.META, "confState"));
        assertEquals(Optional.of("\0\0\0\0\0\0\0\1"), fixture.row(Bucket.AUTH, "authRevision"));
        assertEquals(1, fixture.node.saved().count(Bucket.META));
    }

    @Test
    void existingAuthRevisionIsKept() {
        MemoryTables tables = new MemoryTables();
        tables.put(Bucket.AUTH, ClusterRow.utf8("authRevision"), new byte[] {0, 0, 0, 0, 0, 0, 0, 9});
        ClusterFixture old = new ClusterFixture(Compat.V3_5, tables);
        old.change(Kind.ADD_VOTER, StateNode.MEMBER_ID, ClusterFixture.BOOTSTRAP);
        assertEquals(Optional.of("\0\0\0\0\0\0\0\t"), old.row(Bucket.AUTH, "authRevision"));
    }

    @Test
    void learnerIsAddedPromotedAndRemoved() {
        assertEquals(LEARNER, fixture.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER));
        assertEquals(Optional.of(ADD_LEARNER), fixture.row(Bucket.MEMBERS, "7b6a0672a17182b3"));
        assertEquals(LEARNER, fixture.change(Kind.ADD_VOTER, LEARNER, PROMOTE));
        assertEquals(Optional.of(ADD_LEARNER.replace(",\"isLearner\":true", "")), fixture.row(Bucket.MEMBERS, "7b6a0672a17182b3"));
        assertEquals(0, fixture.change(Kind.ADD_VOTER, LEARNER, PROMOTE), "a voter is not promoted again");
        assertEquals(LEARNER, fixture.change(Kind.REMOVE, LEARNER, ""));
        assertEquals(Optional.empty(), fixture.row(Bucket.MEMBERS, "7b6a0672a17182b3"));
        assertEquals(Optional.of("removed"), fixture.row(Bucket.MEMBERS_REMOVED, "7b6a0672a17182b3"));
        assertEquals(0, fixture.change(Kind.REMOVE, LEARNER, ""));
        assertEquals(0, fixture.change(Kind.ADD_VOTER, LEARNER, ADD_LEARNER), "a removed id never comes back");
    }

    @Test
    void invalidChangesHaveNoEffect() {
        assertEquals(0, fixture.change(Kind.ADD_VOTER, StateNode.MEMBER_ID, ClusterFixture.BOOTSTRAP), "id exists");
        assertEquals(0, fixture.change(Kind.ADD_VOTER, M1, "{\"id\":" + M1 + ",\"peerURLs\":[\"http://localhost:2380\"]}"), "URL in use");
        assertEquals(0, fixture.change(Kind.ADD_VOTER, M1, "{\"id\":" + M1 + ",\"peerURLs\":null,\"isPromote\":true}"), "no such member");
        assertEquals(0, fixture.change(Kind.UPDATE, M1, "{\"id\":" + M1 + ",\"peerURLs\":[\"http://a\"]}"), "no such member");
        assertEquals(0, fixture.change(Kind.REMOVE, M1, ""), "no such member");
        assertEquals(Optional.of(Refusals.MEMBER_NOT_FOUND), fixture.outcome(new ConfChange.Step(Kind.REMOVE, 0), "").refusal(), "no member has this id");
        assertEquals(LEARNER, fixture.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER));
        assertEquals(0, fixture.change(Kind.ADD_LEARNER, 5, "{\"id\":5,\"peerURLs\":[\"http://b\"],\"isLearner\":true}"), "one learner");
        assertEquals(0, fixture.change(Kind.UPDATE, LEARNER, "{\"id\":" + LEARNER + ",\"peerURLs\":[\"http://localhost:2380\"]}"));
        assertEquals(2, fixture.node.saved().count(Bucket.MEMBERS));
    }

    /** A leader of etcd logs this change if {@code --strict-reconfig-check} is off. Consensus could not apply it. */
    @Test
    void loggedRemovalOfLastVoterHasNoEffect() {
        fixture.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER);
        assertEquals(0, fixture.change(Kind.REMOVE, StateNode.MEMBER_ID, ""));
        assertEquals(2, fixture.machine.members().size());
        assertEquals(LEARNER, fixture.change(Kind.REMOVE, LEARNER, ""));
    }

    @Test
    void updateKeepsPublishedAttributes() {
        fixture.node.tick(1);
        fixture.change(Kind.UPDATE, StateNode.MEMBER_ID, "{\"id\":10276657743932975437,\"peerURLs\":[\"foo\"]}");
        assertEquals(Optional.of("{\"id\":10276657743932975437,\"peerURLs\":[\"foo\"],\"name\":\"default\","
                + "\"clientURLs\":[\"http://localhost:2379\"]}"), fixture.row(Bucket.MEMBERS, "8e9e05c52164694d"));
        fixture.change(Kind.UPDATE, StateNode.MEMBER_ID, "{\"id\":10276657743932975437,\"peerURLs\":null}");
        assertTrue(fixture.row(Bucket.MEMBERS, "8e9e05c52164694d").orElseThrow().contains("\"peerURLs\":null,"));
    }

    @Test
    void updateKeepsLearnerStatus() {
        fixture.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER);
        assertEquals(LEARNER, fixture.change(Kind.UPDATE, LEARNER, "{\"id\":" + LEARNER + ",\"peerURLs\":[\"http://127.0.0.1:5\"]}"));
        assertEquals(Optional.of(ADD_LEARNER.replace("41823", "5")), fixture.row(Bucket.MEMBERS, "7b6a0672a17182b3"));
        assertEquals(LEARNER, fixture.change(Kind.ADD_VOTER, LEARNER, PROMOTE));
        fixture.change(Kind.UPDATE, LEARNER, ADD_LEARNER);
        assertFalse(fixture.row(Bucket.MEMBERS, "7b6a0672a17182b3").orElseThrow().contains("isLearner"), "nor is a voter made a learner");
    }

    @Test
    void updateToInvalidUrlIsRefusedWithOtherMembers() {
        assertTrue(update(StateNode.MEMBER_ID, "foo").done());
        assertEquals(List.of("foo"), fixture.machine.members().getFirst().peerUrls(), "etcd lets it through");
        fixture.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER);
        assertEquals(Refusals.GIVEN_MEMBER_URLS_ARE_INVALID, update(LEARNER, "foo").refusal());
        assertTrue(update(LEARNER, "http://127.0.0.1:5").answer().getMembers(0).getIsLearner());
    }

    private RecordedReply<MemberUpdateResponse> update(long member, String url) {
        return RecordedReply.of(reply -> fixture.machine.memberUpdate(MemberUpdateRequest.newBuilder().setID(member).addPeerURLs(url).build(),
                ClusterFixture.CALL, reply));
    }

    @Test
    void changeWithoutMemberHasNoEffect() {
        ClusterFixture fresh = ClusterFixture.fresh(Compat.V3_5);
        for (String told : List.of(ClusterFixture.BOOTSTRAP, "", "x", "{\"id\":-5}", "{\"id\":5,\"peerURLs\":7}")) {
            for (Kind kind : List.of(Kind.ADD_VOTER, Kind.ADD_LEARNER, Kind.UPDATE)) {
                assertEquals(0, fresh.change(kind, 5, told), kind + " " + told);
            }
        }
        assertEquals(List.of(), fresh.machine.members());
    }

    @Test
    void onlyLeaveJointIsAcceptedAsV2Change() {
        ConfChange leave = new ConfChange(false, 0, ConfChange.Transition.AUTO, List.of(), ByteString.EMPTY);
        fixture.node.within(context -> assertEquals(leave, fixture.machine.applyConfChange(context, leave).change()));
        ConfChange steps = new ConfChange(false, 0, ConfChange.Transition.AUTO, List.of(new ConfChange.Step(Kind.ADD_VOTER, 5)),
                ByteString.EMPTY);
        ConfChange nothing = new ConfChange(true, 0, ConfChange.Transition.AUTO, List.of(new ConfChange.Step(Kind.ADD_VOTER, 0)), ByteString.EMPTY);
        fixture.node.within(context -> assertEquals(nothing, fixture.machine.applyConfChange(context, steps).change(), "etcd never proposes this form"));
    }

    @Test
    void confStateIsRestoredFromRow() {
        ConfState joint = new ConfState(List.of(1L, -2L), List.of(3L), List.of(4L), List.of(5L), true);
        assertEquals("{\"voters\":[1,18446744073709551614],\"learners\":[3],\"voters_outgoing\":[4],\"learners_next\":[5],"
                + "\"auto_leave\":true}", ConfStateJson.write(joint));
        assertEquals(joint, ConfStateJson.read(ConfStateJson.write(joint)));
        assertEquals(ConfState.EMPTY, ConfStateJson.read(ConfStateJson.write(ConfState.EMPTY)));
    }

    @Test
    void membershipIsRestoredAfterRestart() {
        ClusterFixture before = ClusterFixture.bootstrapped(Compat.V3_5);
        before.node.tick(1);
        before.node.tick(1);
        before.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER);
        before.change(Kind.REMOVE, LEARNER, "");
        before.node.within(context -> before.machine.storeConfState(context, ConfState.ofVoters(List.of(StateNode.MEMBER_ID))));
        ClusterFixture after = new ClusterFixture(Compat.V3_5, before.node.saved());
        assertEquals(before.machine.snapshotData(), after.machine.snapshotData());
        assertEquals(before.machine.confState(), after.machine.confState());
        assertEquals(before.machine.clusterVersion(), after.machine.clusterVersion());
        assertFalse(after.machine.clusterVersion().isEmpty());
    }

    @Test
    void memberListEqualsThatOfEtcd() throws Exception {
        fixture.node.tick(1);
        byte[] recorded = HexFormat.of().parseHex("0a1808b298eaf1948386fccd0110cdd2918bd2b881cf8e012002124208cdd2918bd2b881cf8e01120764"
                + "656661756c741a15687474703a2f2f6c6f63616c686f73743a323338302215687474703a2f2f6c6f63616c686f73743a32333739");
        for (boolean linearizable : new boolean[] {false, true}) {
            assertEquals(MemberListResponse.parseFrom(recorded), list(linearizable));
        }
    }

    private MemberListResponse list(boolean linearizable) {
        return RecordedReply.<MemberListResponse>of(reply -> fixture.machine.memberList(
                MemberListRequest.newBuilder().setLinearizable(linearizable).build(), ClusterFixture.CALL, reply)).answer();
    }

    @Test
    void membersAreSortedByUnsignedId() {
        fixture.change(Kind.ADD_VOTER, M1, "{\"id\":" + M1 + ",\"peerURLs\":[\"http://127.0.0.1:41821\"]}");
        assertEquals(List.of(M1, StateNode.MEMBER_ID), list(false).getMembersList().stream().map(member -> member.getID()).toList());
    }

    @Test
    void newBundleVersionTakesOverState() {
        ClusterFixture before = ClusterFixture.bootstrapped(Compat.V3_5);
        before.node.tick(1);
        before.node.tick(1);
        before.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER);
        ClusterFixture after = ClusterFixture.fresh(Compat.V3_5);
        assertTrue(after.machine.takeOver(before.machine.handOver().orElseThrow(), after.node.ports()));
        assertEquals(before.machine.snapshotData(), after.machine.snapshotData());
        after.node.tick(1);
        assertEquals(List.of(), after.proposals.proposed(), "it was published in this start already");
    }

    @Test
    void snapshotReplacesWholeState() {
        fixture.change(Kind.ADD_LEARNER, LEARNER, ADD_LEARNER);
        fixture.node.within(context -> fixture.machine.storeConfState(context, ConfState.ofVoters(List.of(1L, 2L))));
        fixture.node.apply(InternalRaftRequest.newBuilder().setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(1).setAlarm(AlarmType.NOSPACE)).build());
        ClusterFixture leader = ClusterFixture.bootstrapped(Compat.V3_5);
        leader.node.within(context -> leader.machine.storeConfState(context, ConfState.ofVoters(List.of(StateNode.MEMBER_ID))));
        StateNode.start(leader.node.saved(), fixture.machine);
        assertEquals(leader.machine.confState(), fixture.machine.confState());
        assertEquals(leader.machine.snapshotData(), fixture.machine.snapshotData());
        assertEquals(List.of(), fixture.machine.alarms());
        assertFalse(fixture.machine.snapshotData().toStringUtf8().contains("41823"));
    }

    @Test
    void removedMemberStopsAfterOneSecond() {
        fixture.tick(3);
        fixture.change(Kind.ADD_VOTER, 6, OTHER_VOTER);
        fixture.change(Kind.REMOVE, StateNode.MEMBER_ID, "");
        fixture.tick(10);
        assertEquals(List.of(), fixture.ends);
        fixture.tick(20);
        assertEquals(REMOVED, fixture.ends);
    }

    @Test
    void restartedRemovedMemberStopsAtOnce() {
        ClusterFixture before = ClusterFixture.bootstrapped(Compat.V3_5);
        before.change(Kind.ADD_VOTER, 6, OTHER_VOTER);
        before.change(Kind.REMOVE, StateNode.MEMBER_ID, "");
        ClusterFixture after = new ClusterFixture(Compat.V3_5, before.node.saved());
        after.tick(1);
        assertEquals(REMOVED, after.ends);
    }

    @Test
    void joiningMemberKeepsRunning() {
        ClusterFixture joining = ClusterFixture.fresh(Compat.V3_5);
        joining.change(Kind.ADD_VOTER, 5, "{\"id\":5,\"peerURLs\":[\"http://a\"]}");
        joining.change(Kind.ADD_VOTER, 6, OTHER_VOTER);
        joining.change(Kind.REMOVE, 5, "");
        joining.tick(30);
        assertEquals(List.of(), joining.ends);
    }

    /** Tried with etcd 3.5. */
    @Test
    void peerUrlsAreValidatedLikeGo() {
        for (String url : List.of("http://a:1", "https://a_b:99999", "http://[::1]:5", "http://:1", "http://a:1?x=1", "http://u@a:1", "unix://x")) {
            assertEquals(Optional.of(List.of(url)), MemberUrls.ofAdded(List.of(" " + url + " ")), url);
        }
        for (String url : List.of("", "a:1", "foo://a:1", "http://a", "http://a:b", "http://a:1b", "http://a:1/", "http://a b:1")) {
            assertEquals(Optional.empty(), MemberUrls.ofAdded(List.of("http://a:1", url)), url);
        }
        assertEquals(Optional.empty(), MemberUrls.ofAdded(List.of()));
    }
}
