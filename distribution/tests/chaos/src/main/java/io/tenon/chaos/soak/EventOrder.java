package io.tenon.chaos.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Chooses the events of each round. Each event comes once in a turn. One thread. */
final class EventOrder {
    private final List<SoakEvent> events;
    private final int perRound;
    private final Random random;
    private final List<SoakEvent> remaining = new ArrayList<>();
    private boolean hasCompletedATurn;

    EventOrder(List<SoakEvent> events, int perRound, long seed) {
        this.events = List.copyOf(events);
        this.perRound = perRound;
        random = new Random(seed);
    }

    /** A fault never shares a round with maintenance, because it would excuse the requests that fail during the maintenance. */
    List<SoakEvent> nextRound() {
        if (remaining.isEmpty()) {
            remaining.addAll(events);
        }
        List<SoakEvent> chosen = new ArrayList<>();
        List<SoakEvent> candidates = new ArrayList<>(remaining);
        while (chosen.size() < perRound && !candidates.isEmpty()) {
            SoakEvent event = candidates.remove(random.nextInt(candidates.size()));
            candidates.removeIf(other -> other.allowsNoFailure() != event.allowsNoFailure());
            remaining.remove(event);
            chosen.add(event);
        }
        hasCompletedATurn |= remaining.isEmpty();
        return chosen;
    }

    boolean hasCompletedATurn() {
        return hasCompletedATurn;
    }
}
