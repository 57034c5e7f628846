package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.MembershipPort.PeerRule;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerVersion.Program;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries whose effect depends on the programs or the flags of the other members. */
class PeerRulesTest {
    private static final long LEARNER = 9;
    private static final long SECOND_LEARNER = 10;
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final ClusterFixture fixture = ClusterFixture.bootstrapped(Compat.V3_7);
    private final List<List<KeyAccess>> reported = new ArrayList<>();

    private void add(Kind kind, long id) {
        assertEquals(id, fixture.change(kind, id, json(kind, id)));
        fixture.apply(new ClusterEntry.MemberAttributes(id, "m" + id, List.of("http://c" + id + ":1")));
    }

    private static String json(Kind kind, long id) {
        return "{\"id\":" + id + ",\"peerURLs\":[\"http://m" + id + ":1\"],\"isLearner\":" + (kind == Kind.ADD_LEARNER) + "}";
    }

    /** @param peers versions of etcd, or {@code tenon} or {@code down}; their ids begin with 1 */
    private void cluster(String version, String peers) {
        fixture.apply(new ClusterEntry.Version(ClusterVersion.of(version + ".0")));
        long id = 0;
        for (String peer : peers.split(" ")) {
            add(Kind.ADD_VOTER, ++id);
            if (!peer.equals("down")) {
                fixture.connect(id, peer.equals("tenon") ? Program.TENON : Program.ETCD, peer.equals("tenon") ? "3.7" : peer, version);
            }
        }
    }

    private void listen() {
        fixture.machine.bindListener((_, writes) -> reported.add(writes));
    }

    private boolean follows(PeerRule rule, long proposer) {
        InternalRaftRequest entry = InternalRaftRequest.newBuilder().setHeader(RequestHeader.newBuilder().setID(proposer << 48 | 77))
                .setTxn(TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY)))).build();
        AtomicReference<Boolean> follows = new AtomicReference<>();
        fixture.node.within(context -> follows.set(fixture.machine.peersFollow(rule, context, entry)));
        return follows.get();
    }

    @ParameterizedTest
    @CsvSource({
        "3.6, 3.7,         CHECKS_REVISIONS_OF_RANGES,   0, true,  1",
        "3.6, 3.6,         CHECKS_REVISIONS_OF_RANGES,   0, false, 1",
        "3.6, 3.6,         CHECKS_REVISIONS_OF_RANGES,   1, true,  1",
        "3.6, 3.6 3.6 3.6, CHECKS_PERMISSIONS_OF_RANGES, 1, false, 1",
        "3.6, 3.6 3.6 3.7, CHECKS_PERMISSIONS_OF_RANGES, 1, true,  1",
        "3.6, 3.6,         ORDERS_PERMISSIONS_BY_END,    1, false, 1",
        "3.6, 3.7 tenon,   ORDERS_PERMISSIONS_BY_END,    1, true,  1",
        "3.7, tenon tenon, ORDERS_PERMISSIONS_BY_END,    1, true,  1",
        "3.7, tenon 3.7,   ORDERS_PERMISSIONS_BY_END,    2, true,  0",
        "3.6, tenon tenon, CHECKS_REVISIONS_OF_RANGES,   1, false, 0",
        "3.6, tenon tenon, CHECKS_PERMISSIONS_OF_RANGES, 1, true,  0",
        "3.7, 3.7 down,    CHECKS_REVISIONS_OF_RANGES,   0, true,  0"})
    void majorityOfEtcdDecides(ArgumentsAccessor row) {
        cluster(row.getString(0), row.getString(1));
        listen();
        assertEquals(row.getBoolean(4), follows(row.get(2, PeerRule.class), row.getLong(3)));
        assertEquals(Collections.nCopies(row.getInteger(5), List.of(KeyAccess.of(KeyAccess.Use.PUT, KEY, ByteString.EMPTY))), reported);
    }

    @Test
    void entryWaitsForTheFirstConnection() {
        cluster("3.6", "down");
        assertEquals(MembershipPort.UNDECIDED, assertThrows(RefusedException.class, () -> follows(PeerRule.CHECKS_REVISIONS_OF_RANGES, 0)).refusal());
        fixture.connect(1, Program.ETCD, "3.7", "3.6.0");
        assertTrue(follows(PeerRule.CHECKS_REVISIONS_OF_RANGES, 0));
    }

    @Test
    void proposerThatConnectsFirstIsNoMajority() {
        cluster("3.6", "3.6 down down");
        assertThrows(RefusedException.class, () -> follows(PeerRule.CHECKS_REVISIONS_OF_RANGES, 1));
        List.of(2, 3).forEach(member -> fixture.connect(member, Program.ETCD, "3.6", "3.6.0"));
        assertFalse(follows(PeerRule.CHECKS_REVISIONS_OF_RANGES, 1));
    }

    @Test
    void memberThatStaysDownMakesTheEntryUncertain() {
        cluster("3.6", "down");
        assertThrows(RefusedException.class, () -> follows(PeerRule.CHECKS_REVISIONS_OF_RANGES, 0));
        fixture.tick(31);
        assertFalse(follows(PeerRule.CHECKS_REVISIONS_OF_RANGES, 0));
        listen();
        assertEquals(ByteString.copyFrom(new byte[1]), reported.getFirst().getFirst().rangeEnd(), "a late listener is told of all keys");
    }

    @ParameterizedTest
    @CsvSource({"3.5, true, 0", "3.6, false, 1"})
    void alarmSuspendsPermissionsOnlyBesidePrograms35(String peer, boolean suspends, int reports) {
        cluster("3.5", peer);
        listen();
        fixture.node.apply(InternalRaftRequest.newBuilder()
                .setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(AlarmType.NOSPACE)).build());
        assertEquals(suspends, fixture.machine.overridesPermissions());
        assertEquals(reports, reported.size());
    }

    private Optional<Refusal> addLearner(long id) {
        return fixture.outcome(new ConfChange.Step(Kind.ADD_LEARNER, id), json(Kind.ADD_LEARNER, id)).refusal();
    }

    @ParameterizedTest
    @ValueSource(longs = {LEARNER, SECOND_LEARNER})
    void secondLearnerIsAddedIfEtcdListsIt(long listed) {
        cluster("3.6", "3.6");
        add(Kind.ADD_LEARNER, LEARNER);
        fixture.calls.answers.put("http://m1:1/members", PeerAnswer.text(200, "[" + json(Kind.ADD_LEARNER, listed) + "]"));
        assertEquals(Optional.of(MembershipPort.UNDECIDED), addLearner(SECOND_LEARNER));
        assertEquals(Optional.of(MembershipPort.UNDECIDED), addLearner(SECOND_LEARNER), "the list of a member that has not caught up does not count");
        fixture.calls.answers.put("http://m1:1/downgrade/enabled", PeerAnswer.text(200, "false"));
        addLearner(SECOND_LEARNER);
        assertEquals(Optional.of(Refusals.TOO_MANY_LEARNER_MEMBERS_IN_CLUSTER).filter(_ -> listed == LEARNER), addLearner(SECOND_LEARNER));
    }

    @Test
    void ownLimitOfLearnersHoldsIfEtcdIsSilent() {
        cluster("3.6", "3.6");
        add(Kind.ADD_LEARNER, LEARNER);
        listen();
        // The first ticks apply this member's attributes, and so change the index of the next entry.
        fixture.tick(20);
        assertEquals(Optional.of(MembershipPort.UNDECIDED), addLearner(SECOND_LEARNER));
        fixture.tick(101);
        assertEquals(Optional.of(Refusals.TOO_MANY_LEARNER_MEMBERS_IN_CLUSTER), addLearner(SECOND_LEARNER));
        assertEquals(1, reported.size());
    }

    @Test
    void memberAcceptsItsOwnAdditionAsSecondLearner() {
        ClusterFixture joining = ClusterFixture.fresh(Compat.V3_6);
        joining.change(Kind.ADD_LEARNER, LEARNER, json(Kind.ADD_LEARNER, LEARNER));
        assertEquals(StateNode.MEMBER_ID, joining.change(Kind.ADD_LEARNER, StateNode.MEMBER_ID, ClusterFixture.BOOTSTRAP.replace("}", ",\"isLearner\":true}")));
    }
}
