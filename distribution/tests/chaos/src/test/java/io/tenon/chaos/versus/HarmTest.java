package io.tenon.chaos.versus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.chaos.versus.Harm.Measure;
import io.tenon.chaos.versus.Harm.Watcher;
import io.tenon.chaos.versus.TroubleSchedule.Demand;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HarmTest {
    private static final Harm.Losses NO_LOSSES = new Harm.Losses(Map.of(), Set.of(), Set.of());
    private static final Harm NONE = new Harm(failed(0, 240), heavy(0, 1_000), 200, 0, NO_LOSSES);

    private static Harm.Requests failed(int count, int sent) {
        return new Harm.Requests(sent, sent - count, Map.of("timeout", count));
    }

    private static Map<Demand, Harm.Requests> heavy(int count, int sent) {
        return Map.of(Demand.SMALL_PUTS, failed(count, sent));
    }

    private static Harm of(Demand demand, Harm.Requests requests) {
        return new Harm(NONE.quiet(), Map.of(demand, requests), 0, 0, NO_LOSSES);
    }

    private static Harm lost(Map<Watcher, String> watches, Set<String> leases, Set<String> processes) {
        return new Harm(NONE.quiet(), NONE.heavy(), 0, 0, new Harm.Losses(watches, leases, processes));
    }

    private static Harm lostWatch(Watcher watcher) {
        return lost(Map.of(watcher, "is silent"), Set.of(), Set.of());
    }

    private static List<Measure> worse(Harm tenon, Harm etcd) {
        return tenon.beyond(etcd).stream().map(Harm.Difference::measure).toList();
    }

    @Test
    void failingAllRequestsCounts() {
        assertEquals(List.of(Measure.FAILURES, Measure.FAILURES),
                worse(new Harm(failed(240, 240), heavy(1, 1), 0, 0, NO_LOSSES), new Harm(failed(200, 240), heavy(0, 1), 0, 0, NO_LOSSES)));
    }

    @Test
    void smallDifferencesDoNotCount() {
        assertEquals(List.of(), worse(new Harm(failed(12, 240), heavy(50, 1_000), 1_700, 1, NO_LOSSES), NONE));
    }

    @Test
    void eachMeasureCountsBeyondItsMargin() {
        Harm harm = new Harm(failed(13, 240), heavy(51, 1_000), 1_701, 2, NO_LOSSES);
        assertEquals(List.of(Measure.FAILURES, Measure.FAILURES, Measure.OUTAGE, Measure.ELECTIONS), worse(harm, NONE));
        assertEquals(List.of(), worse(harm, harm));
    }

    @Test
    void throughputCountsBelowTwoThirds() {
        Harm etcd = of(Demand.STEADY_PUTS, failed(0, 3_000));
        assertEquals(List.of(), worse(of(Demand.STEADY_PUTS, failed(0, 1_900)), etcd));
        assertEquals(List.of(new Harm.Difference(Measure.THROUGHPUT, "steady puts: 1899 served, with etcd 3000")),
                of(Demand.STEADY_PUTS, failed(0, 1_899)).beyond(etcd));
    }

    @Test
    void oneBatchOfOpenCallsIsNoLossOfThroughput() {
        assertEquals(List.of(), worse(of(Demand.STEADY_PUTS, failed(0, 100)), of(Demand.STEADY_PUTS, failed(0, 200))));
    }

    @Test
    void lateAnswersAreNoThroughput() {
        assertEquals(List.of(Measure.THROUGHPUT),
                worse(of(Demand.STEADY_GETS, new Harm.Requests(1_000, 0, Map.of())), of(Demand.STEADY_GETS, failed(0, 1_000))));
    }

    @Test
    void failuresOfSteadyClientsCountAsShares() {
        assertEquals(List.of(), worse(of(Demand.STEADY_PUTS, failed(2_000, 10_000)), of(Demand.STEADY_PUTS, failed(200, 1_000))));
    }

    @Test
    void leaseCountsOnlyIfEtcdKeepsIt() {
        Harm atLeader = lost(Map.of(), Set.of("leader"), Set.of());
        assertEquals(List.of(Measure.LEASES), worse(atLeader, lost(Map.of(), Set.of("follower"), Set.of())));
        assertEquals(List.of(), worse(atLeader, atLeader));
    }

    @Test
    void endedWatchOrProcessHasNoMargin() {
        assertEquals(List.of(Measure.WATCHES), worse(lostWatch(Watcher.AT_LEADER), NONE));
        assertEquals(List.of(Measure.PROCESSES), worse(lost(Map.of(), Set.of(), Set.of("m1")), NONE));
        assertEquals(List.of(), worse(NONE, NONE));
    }

    @Test
    void etcdExcusesOnlyTheSameWatchAtTheProxy() {
        assertEquals(List.of(), worse(lostWatch(Watcher.AT_PROXY), lostWatch(Watcher.AT_PROXY)));
        assertEquals(List.of(Measure.WATCHES), worse(lostWatch(Watcher.LATER_AT_PROXY), lostWatch(Watcher.AT_PROXY)));
        assertEquals(List.of(Measure.WATCHES), worse(lostWatch(Watcher.OF_PYTHON), lostWatch(Watcher.OF_PYTHON)));
    }
}
