package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.spi.transport.PeerVersion.Program;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The form in which a member publishes its attributes. */
class EntryFormTest {

    private static ClusterFixture followerOfOne(Compat compat) {
        ClusterFixture fixture = ClusterFixture.bootstrapped(compat);
        fixture.change(Kind.ADD_VOTER, 5, "{\"id\":5,\"peerURLs\":[\"http://m5:1\"]}");
        fixture.proposals.leader(5);
        return fixture;
    }

    private static boolean publishesAsV2(ClusterFixture fixture) {
        fixture.tick(3);
        InternalRaftRequest entry = fixture.proposals.proposed().getFirst();
        assertTrue(entry.hasV2() || entry.hasClusterMemberAttrSet(), entry::toString);
        return entry.hasV2();
    }

    @ParameterizedTest
    @CsvSource({
        // This member, its copy of the cluster's version, the peer, the peer's copy, whether the v2 form is right.
        "V3_5, , 3.7, not_decided, false",
        "V3_5, 3.5.0, 3.7, 3.5.0, false",
        "V3_5, 3.5.0, 3.5, 3.5.0, false",
        "V3_5, 3.0.0, 3.5, 3.0.0, false",
        "V3_5, , 3.4, not_decided, true",
        "V3_6, 3.4.0, 3.4, 3.4.0, true",
        "V3_5, 3.4.0, 3.5, 3.4.0, true",
        "V3_5, 3.4.0, 3.5, 3.5.0, false",
        "V3_5, 3.4.0, 3.7, 3.4.0, false"})
    void peersDecideTheForm(Compat own, String cluster, String peer, String peersCluster, boolean v2) {
        ClusterFixture fixture = followerOfOne(own);
        if (cluster != null) {
            fixture.apply(new ClusterEntry.Version(ClusterVersion.of(cluster)));
        }
        fixture.connect(5, Program.ETCD, peer, peersCluster);
        assertEquals(v2, publishesAsV2(fixture));
    }

    @Test
    void founderAsksPeerThatHasNotConnectedYet() {
        ClusterFixture fixture = followerOfOne(Compat.V3_5);
        fixture.connect(5, Program.ETCD, "3.4", "not_decided");
        fixture.versions.clear();
        assertTrue(publishesAsV2(fixture));
    }

    @Test
    void oldMemberThatIsDownStillCounts() {
        ClusterFixture fixture = followerOfOne(Compat.V3_5);
        fixture.connect(5, Program.ETCD, "3.4", "not_decided");
        fixture.calls.answers.clear();
        assertTrue(publishesAsV2(fixture));
    }

    @Test
    void restartedMemberAsksNoPeer() {
        ClusterFixture fixture = followerOfOne(Compat.V3_5);
        fixture.apply(new ClusterEntry.Version(ClusterVersion.of("3.5.0")));
        fixture.calls.silent = true;
        assertEquals(false, publishesAsV2(fixture));
        assertEquals(List.of(), fixture.calls.asked);
    }
}
