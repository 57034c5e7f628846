package io.tenon.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The faults and their durations; the same for the same seed and kinds. The affected members may depend on the leader of that moment. */
public final class FaultSchedule {
    private static final int SHORTEST_MILLIS = 1_500;
    private static final int SPREAD_MILLIS = 7_000;
    /** Enough for the cluster to react to a stall. */
    private static final int LONGER_MILLIS = 10_000;
    private static final int SHORTEST_REST_MILLIS = 500;
    private static final int REST_SPREAD_MILLIS = 4_000;
    private static final int PAIRS_PERCENT = 30;

    private final List<FaultKind> kinds;
    private final SplittableRandom random;
    private int steps;
    /** The remaining kinds of this turn. Every kind comes once in a turn, so that a short run has many kinds. */
    private final List<FaultKind> turn = new ArrayList<>();

    /**
     * @param kinds  one or two, at the same time
     * @param choice number that selects the affected member, if there is a choice
     */
    public record Step(int number, List<FaultKind> kinds, int choice, int holdMillis, int restMillis) {

        @Override
        public String toString() {
            return String.format("step %d: %s, choice %d, %d ms, then %d ms of rest", number, kinds, choice, holdMillis, restMillis);
        }
    }

    public FaultSchedule(long seed, List<FaultKind> kinds) {
        this.kinds = List.copyOf(kinds);
        random = new SplittableRandom(seed);
    }

    /** The next step; there is no last one. */
    public Step next() {
        List<FaultKind> together = new ArrayList<>();
        together.add(draw());
        if (!together.getFirst().isExclusive() && random.nextInt(100) < PAIRS_PERCENT) {
            drawCompanion(together.getFirst()).ifPresent(together::add);
        }
        return new Step(++steps, List.copyOf(together), random.nextInt(1 << 16), holdMillis(together),
                SHORTEST_REST_MILLIS + random.nextInt(REST_SPREAD_MILLIS));
    }

    /**
     * The next step of maintenance. It has one event, so that a quorum always runs, and in half of the steps slow syncs as well. Steps are short, because
     * the moment of the event matters and not its duration.
     */
    public Step nextMaintenance() {
        FaultKind event = draw();
        boolean slow = event != FaultKind.SLOW_SYNCS && kinds.contains(FaultKind.SLOW_SYNCS) && random.nextBoolean();
        return new Step(++steps, slow ? List.of(FaultKind.SLOW_SYNCS, event) : List.of(event), random.nextInt(1 << 16), random.nextInt(SHORTEST_MILLIS),
                random.nextInt(SHORTEST_MILLIS));
    }

    private int holdMillis(List<FaultKind> together) {
        return SHORTEST_MILLIS + random.nextInt(SPREAD_MILLIS) + (together.contains(FaultKind.STALL_DISK_LEADER) ? LONGER_MILLIS : 0);
    }

    private FaultKind draw() {
        if (turn.isEmpty()) {
            turn.addAll(kinds);
        }
        return turn.remove(random.nextInt(turn.size()));
    }

    private Optional<FaultKind> drawCompanion(FaultKind first) {
        List<FaultKind> others = kinds.stream().filter(kind -> kind != first && !kind.isExclusive()).toList();
        return others.isEmpty() ? Optional.empty() : Optional.of(others.get(random.nextInt(others.size())));
    }
}
