package io.tenon.chaos.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventOrderTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 12})
    void turnHasEachEventOnceAndKeepsFaultsApartFromMaintenance(int perRound) {
        List<SoakEvent> all = List.of(SoakEvent.values());
        for (long seed = 1; seed <= 20; seed++) {
            EventOrder order = new EventOrder(all, perRound, seed);
            List<SoakEvent> turn = new ArrayList<>();
            while (!order.hasCompletedATurn()) {
                List<SoakEvent> round = order.nextRound();
                assertTrue(round.size() <= perRound, round::toString);
                assertEquals(1, round.stream().map(SoakEvent::allowsNoFailure).distinct().count(), round::toString);
                turn.addAll(round);
            }
            assertEquals(all, turn.stream().sorted().toList());
        }
    }
}
