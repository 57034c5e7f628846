package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A watcher gets every change of its keys from its first revision to the end: all, in order, once. */
final class WatchChecker {
    private final RoundHistory roundHistory;
    private final StoreHistory storeHistory;
    private final List<Anomaly> anomalies = new ArrayList<>();

    WatchChecker(RoundHistory roundHistory, StoreHistory storeHistory) {
        this.roundHistory = roundHistory;
        this.storeHistory = storeHistory;
    }

    List<Anomaly> check() {
        roundHistory.watchers().forEach(watcherHistory -> new Cursor(watcherHistory).run());
        return anomalies;
    }

    /** A place in the expected events. */
    private record Place(long revision, String key) {
    }

    /** Follows one watcher. */
    private final class Cursor {
        private final WatcherHistory watcherHistory;
        private final long from;
        /** The expected events, by revision. Changes of one revision may come in any order. */
        private final List<WatcherEvent.Change> wanted;
        private final Set<Place> seen = new HashSet<>();
        /** All missing events before it have their anomaly. */
        private int next;
        private long reached;
        private long progress;

        Cursor(WatcherHistory watcherHistory) {
            this.watcherHistory = watcherHistory;
            from = Math.max(watcherHistory.first(), roundHistory.base() + 1);
            wanted = storeHistory.changes().stream()
                    .filter(change -> change.revision() >= from && change.revision() <= roundHistory.end() && watcherHistory.wants(change.key())).toList();
        }

        void run() {
            for (WatcherEvent watcherEvent : watcherHistory.notes()) {
                switch (watcherEvent) {
                    case WatcherEvent.Change change -> changed(change);
                    case WatcherEvent.Compacted gap -> {
                        while (next < wanted.size() && wanted.get(next).revision() < gap.revision()) {
                            next++;
                        }
                    }
                    case WatcherEvent.Progress told -> {
                        allBefore(told.revision() + 1);
                        progress = Math.max(progress, told.revision());
                    }
                }
            }
            allBefore(roundHistory.end() + 1);
        }

        private void changed(WatcherEvent.Change change) {
            if (!watcherHistory.wants(change.key())) {
                report(Anomaly.Kind.WRONG_EVENT, change + " is of another key");
            } else if (change.revision() < from || !seen.add(new Place(change.revision(), change.key()))) {
                report(Anomaly.Kind.REPEATED_EVENT, change + ", wanted from " + from);
            } else if (change.revision() <= progress) {
                report(Anomaly.Kind.EARLY_PROGRESS, change + " came after progress to " + progress);
            } else if (change.revision() < reached) {
                report(Anomaly.Kind.REORDERED_EVENT, change + " came after revision " + reached);
            }
            reached = Math.max(reached, change.revision());
            allBefore(change.revision());
        }

        private void allBefore(long revision) {
            while (next < wanted.size() && wanted.get(next).revision() < revision) {
                WatcherEvent.Change change = wanted.get(next++);
                if (!seen.contains(new Place(change.revision(), change.key()))) {
                    report(Anomaly.Kind.MISSING_EVENT, change.toString());
                }
            }
        }

        private void report(Anomaly.Kind kind, String text) {
            anomalies.add(new Anomaly(kind, watcherHistory.watcher() + ": " + text));
        }
    }
}
