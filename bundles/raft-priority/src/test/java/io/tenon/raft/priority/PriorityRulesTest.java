package io.tenon.raft.priority;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.raft.priority.PriorityRules.Survey;
import io.tenon.raft.priority.PriorityRules.Voter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 1 makes a survey each second. The simulator tests the rules with real members. */
class PriorityRulesTest {
    private static final long SECOND = 1_000_000_000;
    private static final OptionalLong LONG_AGO = OptionalLong.of(1_000 * SECOND);
    private static final Voter DOWN = new Voter(3, Optional.empty(), OptionalLong.empty(), false);

    private final PriorityRules rules = new PriorityRules(Duration.ofSeconds(1));
    private int second;

    private static Voter tenon(long id, long priority, Long... connected) {
        return new Voter(id, Optional.of(new PriorityReport(priority, true, Optional.of(Set.of(connected)))), LONG_AGO, true);
    }

    private static Voter tenon(long id, long priority) {
        return tenon(id, priority, 1L, 2L, 3L);
    }

    private static Voter etcd(long id) {
        return new Voter(id, Optional.of(PriorityReport.UNTOLD), LONG_AGO, true);
    }

    /** Returns the moves as "second:target". */
    private List<String> run(int seconds, long leader, Voter self, Voter... peers) {
        List<String> moves = new ArrayList<>();
        for (int end = second + seconds; second < end; second++) {
            rules.decide(new Survey(1, leader, self, List.of(peers)), second * SECOND).ifPresent(target -> moves.add(second + ":" + target));
        }
        return moves;
    }

    @Test
    void lowLeaderHandsOverToTheBestFollower() {
        assertEquals(List.of("2:2"), run(10, 1, tenon(1, 0), etcd(2), tenon(3, 50)));
    }

    @Test
    void equalPrioritiesMoveNothing() {
        assertEquals(List.of(), run(100, 1, tenon(1, 0), tenon(2, 0), tenon(3, 0)));
        assertEquals(List.of(), run(100, 2, tenon(1, 200), tenon(2, 200), tenon(3, 0)));
    }

    @Test
    void leaderStaysWhileNoFollowerIsFit() {
        Voter fit = tenon(2, 200);
        Voter unhealthy = new Voter(2, Optional.of(new PriorityReport(200, false, Optional.empty())), LONG_AGO, true);
        for (Voter unfit : List.of(unhealthy, new Voter(2, fit.report(), LONG_AGO, false), new Voter(2, Optional.empty(), LONG_AGO, true),
                new Voter(2, fit.report(), OptionalLong.of(29 * SECOND), true), tenon(2, 200, 1L))) {
            assertEquals(List.of(), run(10, 1, tenon(1, 0), unfit, tenon(3, 0)), unfit.toString());
        }
        assertEquals(List.of("52:2"), run(10, 1, tenon(1, 0), tenon(2, 200, 1L), DOWN));
    }

    @Test
    void betterFollowerThatIsRarelyFitBlocksNoOther() {
        Voter lagging = new Voter(3, tenon(3, 300).report(), LONG_AGO, false);
        run(1, 1, tenon(1, 0), etcd(2), lagging);
        run(1, 1, tenon(1, 0), etcd(2), tenon(3, 300));
        assertEquals(List.of("2:2"), run(1, 1, tenon(1, 0), etcd(2), lagging));
    }

    @Test
    void leaderInItsWarmUpHandsOverOnNewConnections() {
        Voter warming = new Voter(1, Optional.of(new PriorityReport(0, false, Optional.empty())), OptionalLong.empty(), false);
        assertEquals(List.of("2:2"), run(5, 1, warming, new Voter(2, etcd(2).report(), OptionalLong.of(SECOND), true)));
    }

    @Test
    void highFollowerAsksEtcdAfterTheHoldDownTime() {
        assertEquals(List.of("32:1"), run(40, 2, tenon(1, 200), etcd(2), etcd(3)));
    }

    @Test
    void slowReadRestartsTheHoldDownTime() {
        run(29, 2, tenon(1, 200), etcd(2), etcd(3));
        run(1, 2, new Voter(1, tenon(1, 200).report(), OptionalLong.empty(), false), etcd(2), etcd(3));
        assertEquals(List.of("62:1"), run(40, 2, tenon(1, 200), etcd(2), etcd(3)));
    }

    @Test
    void followerLetsABetterOneAskFirst() {
        assertEquals(List.of("35:1"), run(40, 2, tenon(1, 200), etcd(2), tenon(3, 300)));
    }

    @Test
    void followerAsksOnlyIfNoVoterWouldLoseItsLeader() {
        assertEquals(List.of(), run(100, 2, tenon(1, 200), etcd(2), DOWN));
        assertEquals(List.of(), run(100, 2, tenon(1, 200), tenon(2, 100), DOWN));
        assertEquals(List.of("202:1"), run(10, 2, tenon(1, 200), tenon(2, 100, 1L), DOWN));
    }

    @Test
    void pauseDoublesUpToItsLimitAndIsForgotten() {
        assertEquals(List.of("2:2", "34:2", "96:2", "218:2", "460:2", "942:2", "1904:2", "3826:2", "5748:2"), run(6_000, 1, tenon(1, 0), etcd(2)));
        run(4_000, 2, tenon(1, 0), etcd(2));
        assertEquals(List.of("10002:2", "10034:2"), run(40, 1, tenon(1, 0), etcd(2)));
    }

    @Test
    void reportSurvivesItsTextAndUnknownWords() {
        PriorityReport report = new PriorityReport(7, true, Optional.of(Set.of(-1L, 0x1fL)));
        assertEquals(Optional.of(report), PriorityReport.parse(report.text() + " later=1 word\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "priority=1 healthy=true", "priority=x healthy=true connected=", "priority=1 healthy=true connected=g"})
    void malformedReportIsNone(String text) {
        assertEquals(Optional.empty(), PriorityReport.parse(text));
    }
}
