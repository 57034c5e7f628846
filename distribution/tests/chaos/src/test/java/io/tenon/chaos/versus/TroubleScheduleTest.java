package io.tenon.chaos.versus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.versus.TroubleSchedule.Demand;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TroubleScheduleTest {
    private static final List<TroubleSchedule> HUNDRED = LongStream.rangeClosed(1, 100).mapToObj(TroubleSchedule::of).toList();

    @Test
    void hundredSeedsHaveEveryLoadAndRestart() {
        assertEquals(EnumSet.allOf(Demand.class),
                HUNDRED.stream().flatMap(schedule -> schedule.surges().stream()).map(TroubleSchedule.Surge::kind).collect(Collectors.toSet()));
        assertEquals(4, HUNDRED.stream().flatMap(schedule -> schedule.restart().stream()).map(one -> List.of(one.signal(), one.member())).distinct().count());
        assertTrue(HUNDRED.stream().anyMatch(schedule -> schedule.has(Demand.PROXIED_WATCHES) && schedule.has(Demand.HUGE_DELETE)));
    }

    @Test
    void noSurgeGoesToARestartedMember() {
        HUNDRED.forEach(schedule -> schedule.restart()
                .ifPresent(restart -> assertTrue(schedule.surges().stream().noneMatch(surge -> surge.member() == restart.member()), schedule.text())));
    }
}
