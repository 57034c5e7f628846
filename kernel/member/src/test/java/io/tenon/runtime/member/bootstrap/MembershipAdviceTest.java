package io.tenon.runtime.member.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Flags;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The advice for a removed member, and for one whose flags differ from the peer URLs that its cluster has. */
final class MembershipAdviceTest {
    private static final ClusterMember SELF = ClusterMember.ofBootstrap(0xab, "m0", List.of("http://127.0.0.1:7001"));

    private static Optional<String> warning(String flag, String url) {
        return new MembershipAdvice(Flags.parse(Map.of(flag, url))).changedPeerUrls(SELF);
    }

    @Test
    void removedMemberReturnsAsALearner() {
        var advice = new MembershipAdvice(Flags.parse(Map.of("name", "watch", "initial-advertise-peer-urls", "http://127.0.0.1:7001")));
        for (String text : List.of(advice.removed(MembershipAdvice.REMOVED), advice.removedWithoutData(0xab))) {
            assertTrue(text.contains("etcdctl member add watch --learner --peer-urls http://127.0.0.1:7001;"), text);
            assertTrue(text.contains("member promote ID") && text.contains("too many learners"), text);
            assertTrue(text.contains("without --learner, and only beside two or more voters"), text);
        }
    }

    @Test
    void changedUrlIsReportedWithTheCommand() {
        String text = warning("initial-advertise-peer-urls", "http://127.0.0.1:7002").orElseThrow();
        assertTrue(text.contains("http://127.0.0.1:7001") && text.endsWith("etcdctl member update ab --peer-urls http://127.0.0.1:7002"), text);
    }

    @Test
    void restoreWithoutFlagsIsNamedAsACause() {
        var advice = new MembershipAdvice(Flags.parse(Map.of("name", "m1", "initial-advertise-peer-urls", "http://127.0.0.1:7001", "initial-cluster",
                "m1=http://127.0.0.1:7001,m2=http://127.0.0.1:7002")));
        String text = advice.changedPeerUrls(ClusterMember.ofBootstrap(0xab, "default", List.of("http://localhost:2380"))).orElseThrow();
        assertTrue(text.contains("this member is a cluster of its own"), text);
    }

    @Test
    void otherNameOfSameAddressIsNoChange() {
        assertEquals(Optional.empty(), warning("initial-advertise-peer-urls", "http://localhost:7001"));
    }

    @Test
    void portsAreComparedWithoutAdvertisedUrl() {
        assertEquals(Optional.empty(), warning("listen-peer-urls", "http://0.0.0.0:7001"));
        assertTrue(warning("listen-peer-urls", "http://0.0.0.0:7002").orElseThrow().endsWith("--peer-urls URL"));
    }
}
