package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
    private static final List<FaultKind> ALL = List.of(FaultKind.values());

    private static List<FaultSchedule.Step> steps(long seed, List<FaultKind> kinds) {
        FaultSchedule schedule = new FaultSchedule(seed, kinds);
        return Stream.generate(schedule::next).limit(60).toList();
    }

    @Test
    void scheduleIsDeterminedBySeed() {
        assertEquals(steps(5, ALL), steps(5, ALL));
        assertNotEquals(steps(5, ALL), steps(6, ALL));
    }

    @Test
    void everyKindOccursBeforeAnyRepeats() {
        Set<FaultKind> first = EnumSet.noneOf(FaultKind.class);
        steps(5, ALL).stream().limit(ALL.size()).forEach(step -> first.add(step.kinds().getFirst()));
        assertEquals(EnumSet.allOf(FaultKind.class), first);
    }

    @Test
    void exclusiveFaultsAreNotCombined() {
        for (FaultSchedule.Step step : steps(9, ALL)) {
            assertTrue(step.kinds().size() == 1 || step.kinds().stream().noneMatch(FaultKind::isExclusive), step.toString());
        }
        assertTrue(steps(9, ALL).stream().anyMatch(step -> step.kinds().size() == 2));
    }

    @Test
    void leaderDiskStallsExceedPatience() {
        assertTrue(steps(9, ALL).stream().filter(step -> step.kinds().contains(FaultKind.STALL_DISK_LEADER))
                .allMatch(step -> step.holdMillis() > 11_000));
    }

    @Test
    void maintenanceCombinesEventsOnlyWithSlowSyncs() {
        FaultSchedule schedule = new FaultSchedule(9, FaultKind.MAINTENANCE);
        List<List<FaultKind>> pairs = Stream.generate(schedule::nextMaintenance).limit(60).map(FaultSchedule.Step::kinds).filter(kinds -> kinds.size() > 1)
                .toList();
        assertEquals(List.of(FaultKind.SLOW_SYNCS), pairs.stream().flatMap(kinds -> kinds.stream().limit(kinds.size() - 1L)).distinct().toList());
    }

    @Test
    void onlySelectedKindsOccur() {
        assertTrue(steps(9, List.of(FaultKind.KILL)).stream().allMatch(step -> step.kinds().equals(List.of(FaultKind.KILL))));
    }
}
