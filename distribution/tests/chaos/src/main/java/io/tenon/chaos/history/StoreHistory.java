package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** The store at every revision of a round, rebuilt from the events of all watchers. */
final class StoreHistory {
    private final long base;
    /** Content by key and the revision from which it holds. */
    private final Map<String, NavigableMap<Long, Optional<KeyState>>> byKey = new HashMap<>();
    private final NavigableMap<Long, Map<String, WatcherEvent.Change>> byRevision = new TreeMap<>();
    private final List<Anomaly> anomalies = new ArrayList<>();

    StoreHistory(RoundHistory roundHistory, LongPredicate ofOtherKeys) {
        base = roundHistory.base();
        roundHistory.start().forEach((key, keyState) -> history(key).put(base, Optional.of(keyState)));
        for (WatcherHistory watcherHistory : roundHistory.watchers()) {
            for (WatcherEvent watcherEvent : watcherHistory.notes()) {
                if (watcherEvent instanceof WatcherEvent.Change change && change.revision() > base) {
                    enter(watcherHistory.watcher(), change);
                }
            }
        }
        for (long revision = base + 1; revision <= roundHistory.end(); revision++) {
            if (!byRevision.containsKey(revision) && !ofOtherKeys.test(revision)) {
                anomalies.add(new Anomaly(Anomaly.Kind.MISSING_EVENT, "no watcher saw revision " + revision));
            }
        }
        byRevision.values().forEach(changes -> changes.values().forEach(this::checkCounters));
    }

    private NavigableMap<Long, Optional<KeyState>> history(String key) {
        return byKey.computeIfAbsent(key, name -> new TreeMap<>());
    }

    private void enter(String watcher, WatcherEvent.Change change) {
        WatcherEvent.Change earlier = byRevision.computeIfAbsent(change.revision(), revision -> new TreeMap<>()).putIfAbsent(change.key(), change);
        if (earlier == null) {
            history(change.key()).put(change.revision(), change.row());
        } else if (!earlier.row().equals(change.row())) {
            anomalies.add(new Anomaly(Anomaly.Kind.WATCHERS_DISAGREE, watcher + " saw " + change + ", another one " + earlier));
        }
    }

    /** Versions count from the creation, which is a put of a missing key. */
    private void checkCounters(WatcherEvent.Change change) {
        if (change.row().isEmpty()) {
            return;
        }
        KeyState keyState = change.row().get();
        Optional<KeyState> before = at(change.key(), change.revision() - 1);
        long version = before.map(KeyState::version).orElse(0L) + 1;
        long created = before.map(KeyState::created).orElse(change.revision());
        if (keyState.version() != version || keyState.created() != created || keyState.modified() != change.revision()) {
            anomalies.add(new Anomaly(Anomaly.Kind.WRONG_EVENT, change + " should have version " + version + ", be created at " + created
                    + " and modified at " + change.revision()));
        }
    }

    /** The content of a key at a revision. */
    Optional<KeyState> at(String key, long revision) {
        return Optional.ofNullable(history(key).floorEntry(revision)).flatMap(Map.Entry::getValue);
    }

    /** The change of a key at a revision, if there is one. */
    Optional<WatcherEvent.Change> change(long revision, String key) {
        return Optional.ofNullable(byRevision.getOrDefault(revision, Map.of()).get(key));
    }

    /** All changes, by revision and key. */
    List<WatcherEvent.Change> changes() {
        return byRevision.values().stream().flatMap(changes -> changes.values().stream()).toList();
    }

    /** Errors within the ledger itself. */
    List<Anomaly> anomalies() {
        return anomalies;
    }
}
