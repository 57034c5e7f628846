package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;

/** Checks one round by everything that its clients saw. */
public final class HistoryChecker {
    private static final int MOST_STATES = 200_000;

    /**
     * @param anomalies    empty for a correct cluster
     * @param undecided     writes of this round that may still take effect
     * @param undecidedKeys whose search would have taken too long
     */
    public record Result(List<Anomaly> anomalies, List<Operation> undecided, int undecidedKeys) {
    }

    private HistoryChecker() {
    }

    /** Thread-safe. The duration depends on the number of operations. */
    public static Result check(RoundHistory roundHistory) {
        return check(roundHistory, _ -> false);
    }

    /** @param ofOtherKeys true for a revision that is known to have changed only the keys of other programs */
    public static Result check(RoundHistory roundHistory, LongPredicate ofOtherKeys) {
        StoreHistory storeHistory = new StoreHistory(roundHistory, ofOtherKeys);
        List<Anomaly> anomalies = new ArrayList<>(storeHistory.anomalies());
        anomalies.addAll(new RevisionChecker(roundHistory, storeHistory).check());
        anomalies.addAll(new RealTimeChecker(roundHistory, storeHistory).check());
        anomalies.addAll(new WatchChecker(roundHistory, storeHistory).check());
        anomalies.addAll(new LeaseChecker(roundHistory).check());
        anomalies.addAll(new StallChecker(roundHistory).check());
        LinearizabilityChecker search = new LinearizabilityChecker(roundHistory, MOST_STATES);
        anomalies.addAll(search.check());
        return new Result(anomalies, stillOpen(roundHistory, storeHistory), search.undecided());
    }

    private static List<Operation> stillOpen(RoundHistory roundHistory, StoreHistory storeHistory) {
        Set<String> happened = new HashSet<>();
        storeHistory.changes().forEach(change -> change.row().ifPresent(keyState -> happened.add(keyState.value())));
        return roundHistory.operations().stream().filter(operation -> operation.outcome() instanceof Outcome.Unknown)
                .filter(operation -> operation.action() instanceof ClientAction.Delete
                        || ClientAction.written(operation.action()).filter(value -> !happened.contains(value)).isPresent()).toList();
    }
}
