package io.tenon.console.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.status.Problem;
import io.tenon.console.node.ClusterState.MemberState;
import io.tenon.console.node.ClusterState.Role;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OverviewNoticeTest {

    private static MemberState up(String name, long behind, long inUseBytes) {
        return new MemberState("1", name, false, Role.LEADER, "", "", Optional.empty(), Optional.of(behind), Optional.empty(), Optional.of(inUseBytes),
                List.of(), List.of());
    }

    private static MemberState down(String name, Role role) {
        return new MemberState("ab", name, false, role, "", "", Optional.of("refused"), Optional.empty(), Optional.empty(), Optional.empty(),
                List.of(), List.of());
    }

    private static List<String> problems(MemberState... members) {
        var cluster = new ClusterState("c", Optional.empty(), 2, 77, Optional.of(1_000L), List.of(members), List.of());
        return OverviewNotice.of(cluster, List.of(), Optional.empty()).stream().map(problem -> problem.text() + " " + problem.command()).toList();
    }

    @Test
    void healthyClusterHasNone() {
        assertEquals(List.of(), problems(up("m1", 300, 799)));
    }

    @Test
    void problemOfTheMemberIsShown() {
        var cluster = new ClusterState("c", Optional.empty(), 2, 77, Optional.empty(), List.of(up("m1", 0, 0)), List.of());
        var own = List.of(OverviewNotice.of(new Problem(Problem.Kind.BACKUP, "upload", "the backup cannot upload")));
        assertEquals(List.of(new OverviewNotice(OverviewNotice.Severity.WARNING, "The backup cannot upload.", "", "backups")),
                OverviewNotice.of(cluster, own, Optional.empty()));
    }

    @Test
    void learnerThatIsDownCostsNoQuorum() {
        assertEquals(List.of("ab was added and has not started. Start it, or remove it if it is lost. etcdctl member remove ab"),
                problems(up("m1", 0, 0), down("", Role.LEARNER)));
    }

    @Test
    void lostQuorumOffersNoCommandThatNeedsOne() {
        assertEquals(List.of("There is no quorum, so nothing can be written. Start m2 again. "), problems(up("m1", 0, 0), down("m2", Role.FOLLOWER)));
    }

    @Test
    void lagAndAFullStoreAreNamed() {
        assertEquals(List.of("m1 is 5,001 entries behind. Check its disk and its network. ",
                "m2 uses 80 % of the storage quota. Compact the history. etcdctl compact --physical 77 && etcdctl defrag --cluster"),
                problems(up("m1", 5_001, 0), up("m2", 0, 800)));
    }
}
