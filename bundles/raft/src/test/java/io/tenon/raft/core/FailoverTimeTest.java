package io.tenon.raft.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.raft.core.LeaderlessVoters.Report;
import io.tenon.raft.core.LeaderlessVoters.Settings;
import io.tenon.spi.election.ElectionRule;
import io.tenon.testkit.TestEffort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the time until there is a new leader with and without early campaigns, over equal schedules: missed heartbeats, logs that are
 * behind, members of Go etcd, and members that cannot be reached. {@code -Dtenon.raft.failovers=N} runs so many schedules of each kind of
 * cluster.
 */
@Tag("full")
class FailoverTimeTest {
    private static final int SCHEDULES = Integer.getInteger("tenon.raft.failovers", TestEffort.of(100, 1_000));
    private static final int AT_ONCE = 0;
    /** A message and its answer take at most a heartbeat interval, as etcd's tuning guide asks for. */
    private static final int HALF_A_TICK = LeaderlessVoters.STEPS / 2;
    private static final Set<ElectionRule> ALL_RULES = EnumSet.allOf(ElectionRule.class);
    private static final List<Set<ElectionRule>> RULES = List.of(ALL_RULES, EnumSet.of(ElectionRule.POLL_BEFORE_CAMPAIGN, ElectionRule.ANSWER_STALE_LEADER),
            EnumSet.complementOf(EnumSet.of(ElectionRule.POLL_BEFORE_CAMPAIGN)), Set.of());

    /** Steps until there is a leader, by schedule. */
    private static int[] times(Settings settings, Report report) {
        return IntStream.range(0, SCHEDULES).map(seed -> new LeaderlessVoters(seed, settings, report).stepsUntilLeader()).toArray();
    }

    private static List<Settings> clusters(int mostDelay) {
        var clusters = new ArrayList<Settings>();
        for (Set<ElectionRule> rules : RULES) {
            for (int voters = 3; voters <= 5; voters++) {
                for (boolean goMembers : new boolean[] {false, true}) {
                    clusters.add(new Settings(voters, 0, rules, mostDelay, goMembers, false));
                    clusters.add(new Settings(voters, 1, rules, mostDelay, goMembers, true));
                }
            }
        }
        return clusters;
    }

    @Test
    void earlyCampaignsNeverDelayElection() {
        for (Settings cluster : clusters(AT_ONCE)) {
            int[] without = times(cluster, Report.NONE);
            int[] with = times(cluster, Report.AT_ONCE);
            for (int seed = 0; seed < SCHEDULES; seed++) {
                assertTrue(with[seed] <= without[seed], with[seed] + " steps, and " + without[seed] + " without, seed " + seed + " of " + cluster);
            }
        }
    }

    /** With delays, two members may campaign at once, with early campaigns and without: then single schedules differ in both directions. */
    @Test
    void earlyCampaignsElectAtLeastAsManyLeadersByAnyTime() {
        for (Settings cluster : clusters(HALF_A_TICK)) {
            int[] without = times(cluster, Report.NONE);
            int[] with = times(cluster, Report.AT_ONCE);
            for (int time = 0; time <= Arrays.stream(without).max().orElseThrow(); time += LeaderlessVoters.STEPS) {
                long before = leadersAt(time, without);
                long now = leadersAt(time, with);
                assertTrue(now >= before, now + " clusters with a leader at step " + time + ", and " + before + " without, of " + cluster);
            }
        }
    }

    private static long leadersAt(int time, int[] times) {
        return Arrays.stream(times).filter(each -> each <= time).count();
    }

    @Test
    void mostElectionsOfThreeVotersAreShorter() {
        var cluster = new Settings(3, 0, ALL_RULES, HALF_A_TICK, false, false);
        int[] without = times(cluster, Report.NONE);
        int[] with = times(cluster, Report.AT_ONCE);
        long shorter = IntStream.range(0, SCHEDULES).filter(seed -> with[seed] < without[seed]).count();
        assertTrue(shorter > SCHEDULES / 2, shorter + " of " + SCHEDULES);
    }
}
