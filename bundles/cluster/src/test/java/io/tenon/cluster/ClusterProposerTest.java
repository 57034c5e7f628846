package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.api.consensus.LogMark;
import io.tenon.cluster.ClusterFixture.FakePeerCalls;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.testkit.state.HeldProposals;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** When a member publishes its attributes and the cluster's version. */
class ClusterProposerTest {
    private static final long TICK_NANOS = 100_000_000;
    private final ClusterFixture fixture = ClusterFixture.bootstrapped(Compat.V3_5);

    @Test
    void firstLeaderPublishesItselfThenVersion() {
        fixture.tick(10);
        List<InternalRaftRequest> proposed = fixture.proposals.proposed();
        assertEquals("default", proposed.get(0).getClusterMemberAttrSet().getMemberAttributes().getName());
        assertEquals("3.5.0", proposed.get(1).getClusterVersionSet().getVer());
        assertEquals(2, proposed.size());
    }

    @Test
    void restartPublishesMemberButNotVersion() {
        ClusterFixture first = ClusterFixture.bootstrapped(Compat.V3_5);
        first.tick(10);
        ClusterFixture second = new ClusterFixture(Compat.V3_5, first.node.saved());
        second.tick(10);
        assertEquals(1, second.proposals.proposed().size());
    }

    @Test
    void newerServerRaisesClusterVersion() {
        ClusterFixture first = ClusterFixture.bootstrapped(Compat.V3_5);
        first.tick(10);
        ClusterFixture second = new ClusterFixture(Compat.V3_6, first.node.saved());
        second.tick(10);
        assertEquals("3.6.0", second.machine.clusterVersion().orElseThrow());
    }

    @Test
    void followerPublishesOnlyItself() {
        fixture.change(Kind.ADD_VOTER, 5, "{\"id\":5,\"peerURLs\":[\"http://a\"]}");
        fixture.proposals.leader(5);
        fixture.tick(10);
        assertEquals(1, fixture.proposals.proposed().size());
    }

    @Test
    void unknownPeerVersionsGiveLowestClusterVersion() {
        fixture.change(Kind.ADD_VOTER, 5, "{\"id\":5,\"peerURLs\":[\"http://a\"]}");
        fixture.tick(10);
        assertEquals("3.0.0", fixture.machine.clusterVersion().orElseThrow());
        assertEquals(2, fixture.proposals.proposed().size());
    }

    @Test
    void leaderRaisesVersionWhenAllPeersAnswered() {
        fixture.change(Kind.ADD_VOTER, 5, "{\"id\":5,\"peerURLs\":[\"http://a:1\",\"http://b:1\"]}");
        fixture.calls.answers.put("http://a:1/version", PeerAnswer.text(404, "404 page not found"));
        fixture.versions.put(5L, new PeerVersion(PeerVersion.Program.ETCD, 3, 5));
        fixture.tick(10);
        assertEquals(List.of(URI.create("http://a:1"), URI.create("http://b:1")), fixture.calls.asked);
        assertEquals("3.0.0", fixture.machine.clusterVersion().orElseThrow());
        fixture.calls.answers.put("http://b:1/version", PeerAnswer.of(200, "application/json",
                ByteString.copyFromUtf8("{\"etcdserver\":\"3.4.27\",\"etcdcluster\":\"3.0.0\"}")));
        fixture.tick(25);
        assertEquals(2, fixture.calls.asked.size(), "not yet time to ask again");
        fixture.tick(20);
        assertEquals("3.4.0", fixture.machine.clusterVersion().orElseThrow());
        assertEquals("/0/version", fixture.proposals.proposed().getLast().getV2().getPath(), "the form that 3.4 reads");
    }

    @Test
    void silentPeerIsAwaitedForTwoSeconds() {
        fixture.change(Kind.ADD_VOTER, 5, "{\"id\":5,\"peerURLs\":[\"http://a:1\"]}");
        fixture.calls.silent = true;
        fixture.tick(19);
        assertEquals(Optional.empty(), fixture.machine.clusterVersion());
        fixture.tick(5);
        assertEquals("3.0.0", fixture.machine.clusterVersion().orElseThrow());
    }

    @Test
    void newMemberDoesNotLowerVersion() {
        fixture.tick(10);
        fixture.change(Kind.ADD_VOTER, 5, "{\"id\":5,\"peerURLs\":[\"http://a\"]}");
        fixture.tick(10);
        assertEquals("3.5.0", fixture.machine.clusterVersion().orElseThrow());
    }

    @Test
    void nothingIsProposedWithoutLeaderOrMembership() {
        ClusterFixture alone = ClusterFixture.bootstrapped(Compat.V3_5);
        alone.proposals.leader(0);
        alone.tick(10);
        assertEquals(List.of(), alone.proposals.proposed());
        ClusterFixture stranger = ClusterFixture.fresh(Compat.V3_5);
        stranger.tick(10);
        assertEquals(List.of(), stranger.proposals.proposed());
    }

    @Test
    void refusedProposalIsRetriedAfterPause() {
        HeldProposals proposals = held();
        ClusterProposer clusterProposer = new ClusterProposer(proposals, new FakePeerCalls(), _ -> OptionalLong.empty(), ClusterFixture.config(Compat.V3_5));
        Membership membership = Membership.NONE.with(MemberJson.read(ClusterFixture.BOOTSTRAP).member());
        clusterProposer.tick(membership, new LogMark(2, 1), proposals.header(0), 0);
        clusterProposer.tick(membership, new LogMark(2, 1), proposals.header(0), TICK_NANOS);
        assertEquals(1, proposals.held());
        proposals.refuse(Refusals.REQUEST_TIMED_OUT);
        clusterProposer.tick(membership, new LogMark(2, 1), proposals.header(0), 2 * TICK_NANOS);
        clusterProposer.tick(membership, new LogMark(2, 1), proposals.header(0), 6 * TICK_NANOS);
        assertEquals(0, proposals.held(), "within the pause");
        clusterProposer.tick(membership, new LogMark(2, 1), proposals.header(0), 7 * TICK_NANOS);
        assertEquals(1, proposals.held());
        proposals.release();
        assertTrue(clusterProposer.published());
    }

    @Test
    void downgradeEndIsCheckedAtConfiguredInterval() {
        HeldProposals proposals = held();
        ClusterProposer clusterProposer = new ClusterProposer(proposals, new FakePeerCalls(), _ -> OptionalLong.empty(),
                ClusterFixture.config(Compat.V3_5, Map.of("downgrade-check-time", "1m")));
        clusterProposer.alreadyPublished();
        Membership done = Membership.NONE.with(MemberJson.read(ClusterFixture.BOOTSTRAP).member()).with(ClusterVersion.of("3.5.0"))
                .with(new Membership.Downgrade("3.5.0", true));
        var seconds = new ArrayList<Long>();
        for (long ticks = 0; ticks < 1_300; ticks++) {
            clusterProposer.tick(done, new LogMark(2, 1), proposals.header(0), ticks * TICK_NANOS);
            if (proposals.held() > 0) {
                proposals.release();
                seconds.add(ticks / 10);
            }
        }
        assertEquals(List.of(0L, 56L, 112L), seconds);
    }

    /** Holds what is proposed; releasing it applies it to the fixture. */
    private HeldProposals held() {
        HeldProposals proposals = new HeldProposals();
        proposals.connect(fixture.node);
        proposals.hold = true;
        return proposals;
    }
}
