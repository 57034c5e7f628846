package io.tenon.chaos.soak;

import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.load.KvCalls;
import io.tenon.wire.mvccpb.Event;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The digest of the whole keyspace at each recent revision, made from the events of one watcher. Every revision has to arrive, in order. Thread-safe. */
final class KeyspaceMirror {
    private final Consumer<Anomaly> anomalies;
    private final KeyspaceDigest digest = new KeyspaceDigest();
    private final NavigableMap<Long, Known> revisions = new TreeMap<>(Map.of(1L, new Known(digest.sum(), true)));

    private record Known(KeyspaceDigest.Sum sum, boolean ofOtherKeys) {
    }

    /** Begins with the empty keyspace of a new cluster. */
    KeyspaceMirror(Consumer<Anomaly> anomalies) {
        this.anomalies = anomalies;
    }

    /** @param events of one response, which has whole revisions */
    synchronized void apply(List<Event> events) {
        long current = 0;
        boolean ofOtherKeys = true;
        for (Event event : events) {
            if (event.getKv().getModRevision() != current) {
                current = event.getKv().getModRevision();
                ofOtherKeys = true;
                if (current != revision() + 1) {
                    anomalies.accept(new Anomaly(current > revision() ? Anomaly.Kind.MISSING_EVENT : Anomaly.Kind.REPEATED_EVENT,
                            "the watcher of all keys got revision " + current + " after " + revision()));
                }
            }
            if (!digest.has(event.getKv().getKey(), event.hasPrevKv() ? Optional.of(event.getPrevKv()) : Optional.empty())) {
                anomalies.accept(new Anomaly(Anomaly.Kind.WRONG_EVENT, event.getKv().getKey().toStringUtf8() + " at revision " + current
                        + " has a wrong previous value, of revision " + event.getPrevKv().getModRevision()));
            }
            if (event.getType() == Event.EventType.DELETE) {
                digest.delete(event.getKv().getKey());
            } else {
                digest.put(event.getKv());
            }
            ofOtherKeys &= !event.getKv().getKey().startsWith(KvCalls.FIRST);
            revisions.put(current, new Known(digest.sum(), ofOtherKeys));
        }
    }

    synchronized long revision() {
        return revisions.lastKey();
    }

    /** True if this revision has arrived, and changed no key of the checking clients. */
    synchronized boolean isOfOtherKeys(long revision) {
        return revisions.containsKey(revision) && revisions.get(revision).ofOtherKeys;
    }

    synchronized KeyspaceDigest.Sum sumAt(long revision) {
        return revisions.floorEntry(revision).getValue().sum;
    }

    /** True if the keyspace had this sum at the revision, or at a later one. */
    synchronized boolean hadSince(long revision, KeyspaceDigest.Sum sum) {
        return revisions.tailMap(revision).values().stream().anyMatch(known -> known.sum.equals(sum));
    }

    synchronized void forgetBefore(long revision) {
        revisions.headMap(revision).clear();
    }
}
