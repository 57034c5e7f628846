package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares every answer with the store at the revision that the answer names. Since revisions order all writes, and {@link RealTimeChecker} checks
 * that they follow real time, this checks linearizability without a search.
 */
final class RevisionChecker {
    private final RoundHistory roundHistory;
    private final StoreHistory storeHistory;
    private final List<Anomaly> anomalies = new ArrayList<>();

    RevisionChecker(RoundHistory roundHistory, StoreHistory storeHistory) {
        this.roundHistory = roundHistory;
        this.storeHistory = storeHistory;
    }

    List<Anomaly> check() {
        roundHistory.operations().forEach(this::answer);
        writers();
        deletions();
        finish();
        return anomalies;
    }

    private void report(Anomaly.Kind kind, String text) {
        anomalies.add(new Anomaly(kind, text));
    }

    private void answer(Operation operation) {
        switch (operation.outcome()) {
            case Outcome.Done done -> done(operation, done);
            case Outcome.Refused refused -> refused(operation, refused);
            case Outcome.Failed _, Outcome.Unknown _ -> { }
        }
    }

    private void done(Operation operation, Outcome.Done done) {
        switch (operation.action()) {
            case ClientAction.Put put -> wrote(operation, put.value(), done.revision());
            case ClientAction.Swap swap -> {
                wrote(operation, swap.value(), done.revision());
                Optional<String> before = storeHistory.at(swap.key(), done.revision() - 1).map(KeyState::value);
                if (!before.equals(swap.expected())) {
                    report(Anomaly.Kind.WRONG_SWAP, operation + " succeeded although the key held " + before);
                }
            }
            case ClientAction.Get _, ClientAction.GetLocal _ -> read(operation, done.revision(), done.seen());
            case ClientAction.Delete delete -> deleted(operation, delete, done);
        }
    }

    private void wrote(Operation operation, String value, long revision) {
        Optional<String> found = storeHistory.change(revision, operation.action().key()).flatMap(WatcherEvent.Change::row).map(KeyState::value);
        if (!found.equals(Optional.of(value))) {
            report(Anomaly.Kind.LOST_WRITE, operation + " was acknowledged, but its revision holds " + found);
        }
    }

    private void deleted(Operation operation, ClientAction.Delete delete, Outcome.Done done) {
        if (done.seen().isEmpty()) {
            read(operation, done.revision(), done.seen());
            return;
        }
        if (storeHistory.change(done.revision(), delete.key()).filter(change -> change.row().isEmpty()).isEmpty()) {
            report(Anomaly.Kind.LOST_WRITE, operation + " was acknowledged, but its revision holds no deletion");
        }
        read(operation, done.revision() - 1, done.seen());
    }

    private void refused(Operation operation, Outcome.Refused refused) {
        read(operation, refused.revision(), refused.seen());
        if (operation.action() instanceof ClientAction.Swap swap && refused.seen().map(KeyState::value).equals(swap.expected())) {
            report(Anomaly.Kind.WRONG_SWAP, operation + " was refused although the key holds what it expects");
        }
    }

    private void read(Operation operation, long revision, Optional<KeyState> seen) {
        if (revision > roundHistory.end()) {
            report(Anomaly.Kind.WRONG_READ, operation + " is of a revision after the last one, " + roundHistory.end());
        } else if (revision < roundHistory.base()) {
            if (!(operation.action() instanceof ClientAction.GetLocal)) {
                report(Anomaly.Kind.STALE_READ, operation + " is of a revision before the first one, " + roundHistory.base());
            }
        } else if (!seen.equals(storeHistory.at(operation.action().key(), revision))) {
            report(Anomaly.Kind.WRONG_READ, operation + ", but revision " + revision + " holds " + storeHistory.at(operation.action().key(), revision));
        }
    }

    /** Every value that appeared was written once, by an operation that was not answered with a failure. */
    private void writers() {
        Map<String, Operation> writers = new HashMap<>();
        roundHistory.undecided().forEach(operation -> ClientAction.written(operation.action()).ifPresent(value -> writers.put(value, operation)));
        roundHistory.operations().forEach(operation -> ClientAction.written(operation.action()).ifPresent(value -> writers.put(value, operation)));
        Map<String, WatcherEvent.Change> first = new HashMap<>();
        for (WatcherEvent.Change change : storeHistory.changes()) {
            if (change.row().isEmpty()) {
                continue;
            }
            String value = change.row().get().value();
            WatcherEvent.Change earlier = first.putIfAbsent(value, change);
            if (earlier != null) {
                report(Anomaly.Kind.DOUBLED_WRITE, change + " repeats the write of " + earlier);
            }
            Optional.ofNullable(writers.get(value)).ifPresentOrElse(operation -> writtenBy(change, operation),
                    () -> report(Anomaly.Kind.PHANTOM_WRITE, change + " was requested by no client"));
        }
    }

    private void writtenBy(WatcherEvent.Change change, Operation operation) {
        boolean allowed = operation.action().key().equals(change.key()) && switch (operation.outcome()) {
            case Outcome.Done done -> done.revision() == change.revision();
            case Outcome.Unknown unknown -> true;
            case Outcome.Refused _, Outcome.Failed _ -> false;
        };
        if (!allowed) {
            report(Anomaly.Kind.PHANTOM_WRITE, change + " comes from " + operation);
        }
    }

    /** Every deletion was requested, or comes from the end of the key's lease. */
    private void deletions() {
        Map<String, Integer> open = new HashMap<>();
        List<Operation> all = new ArrayList<>(roundHistory.undecided());
        all.addAll(roundHistory.operations());
        for (Operation operation : all) {
            if (operation.action() instanceof ClientAction.Delete delete) {
                if (operation.changed()) {
                    open.merge(delete.key() + "@" + operation.revision().getAsLong(), 1, Integer::sum);
                } else if (operation.outcome() instanceof Outcome.Unknown) {
                    open.merge(delete.key(), 1, Integer::sum);
                }
            }
        }
        for (WatcherEvent.Change change : storeHistory.changes()) {
            boolean leased = storeHistory.at(change.key(), change.revision() - 1).filter(keyState -> keyState.lease() != 0).isPresent();
            if (change.row().isEmpty() && !leased && !take(open, change.key() + "@" + change.revision()) && !take(open, change.key())) {
                report(Anomaly.Kind.PHANTOM_WRITE, change + " was requested by no client");
            }
        }
        open.forEach((key, count) -> {
            if (key.contains("@") && count > 0) {
                report(Anomaly.Kind.DOUBLED_WRITE, count + " deletions of " + key + " were acknowledged that did not happen");
            }
        });
    }

    private static boolean take(Map<String, Integer> open, String key) {
        if (open.getOrDefault(key, 0) == 0) {
            return false;
        }
        open.merge(key, -1, Integer::sum);
        return true;
    }

    private void finish() {
        storeHistory.changes().stream().map(WatcherEvent.Change::key).distinct().forEach(key -> {
            Optional<KeyState> left = Optional.ofNullable(roundHistory.finish().get(key));
            if (!left.equals(storeHistory.at(key, roundHistory.end()))) {
                report(Anomaly.Kind.WRONG_READ, "in the end " + key + " is " + left + " instead of " + storeHistory.at(key, roundHistory.end()));
            }
        });
        roundHistory.finish().forEach((key, keyState) -> {
            if (!storeHistory.at(key, roundHistory.end()).equals(Optional.of(keyState))) {
                report(Anomaly.Kind.WRONG_READ, "in the end " + key + " is " + keyState + ", which no watcher saw");
            }
        });
    }
}
