package io.tenon.rollout.rules;

import static io.tenon.rollout.rules.SimulatedRolloutMember.Program.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.rules.ProbeResult.Kind;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long the trial of a single member tolerates each finding of its probe. */
class MemberTrialTest {
    private final SimulatedRolloutCluster cluster = new SimulatedRolloutCluster(1, List.of(TENON));
    private final SimulatedRolloutMember member = cluster.member(1);
    private ChangeRequest request;

    @BeforeEach
    void elect() {
        cluster.elect(member);
        cluster.runFor(2_000);
    }

    private void findFor(Kind kind, long millis) {
        member.finding = new ProbeResult(kind, "a finding");
        request = cluster.set(member, SimulatedRolloutMember.QUOTA, "new");
        cluster.runUntil(() -> !member.temporary.isEmpty());
        cluster.runFor(millis);
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, 1000", "PROBLEM, 8000", "PENDING, 100000"})
    void findingThatPassesOnlyDelaysTheTrial(Kind kind, long millis) {
        findFor(kind, millis);
        assertEquals(Optional.empty(), cluster.ended(request));
        member.finding = ProbeResult.HEALTHY;
        cluster.runUntil(() -> cluster.ended(request).isPresent());
        assertEquals(Optional.empty(), cluster.ended(request).orElseThrow().failure());
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, PENDING", "PROBLEM, PENDING", "REFUSED, PROBLEM"})
    void shortFindingsDoNotAddUp(Kind kind, Kind between) {
        findFor(kind, 1_000);
        for (int round = 0; round < (between == Kind.PENDING ? 3 : 1); round++) {
            member.finding = new ProbeResult(between, "a lesser finding");
            cluster.runFor(5_000);
            member.finding = new ProbeResult(kind, "a finding");
            cluster.runFor(1_500);
        }
        member.finding = ProbeResult.HEALTHY;
        cluster.runUntil(() -> cluster.ended(request).isPresent());
        assertEquals(Optional.empty(), cluster.ended(request).orElseThrow().failure());
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, 5000", "PROBLEM, 13000", "PENDING, 125000"})
    void findingThatLastsTakesTheChangeBack(Kind kind, long millis) {
        findFor(kind, millis);
        assertTrue(member.temporary.isEmpty());
        cluster.runUntil(() -> cluster.ended(request).isPresent());
        assertTrue(cluster.ended(request).orElseThrow().failure().orElseThrow().startsWith("m1: a finding"));
    }
}
