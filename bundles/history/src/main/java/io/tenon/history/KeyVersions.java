package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.KeyRevision;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the versions of a key: in the keyspace's history, and in the recycle bin if the key was deleted before the last compaction. */
final class KeyVersions {
    /** Of all values together. Older versions are left out beyond it. */
    private static final long MOST_BYTES = 16 << 20;

    private final KeyHistory history;
    private final RecorderThread.Opened open;
    /** By revision; empty for a deletion. */
    private final TreeMap<Long, Optional<KeyValue>> found = new TreeMap<>();

    KeyVersions(KeyHistory history, RecorderThread.Opened open) {
        this.history = history;
        this.open = open;
    }

    List<KeyVersion> of(ByteString key, int most) {
        List<KeyRevision> revisions = history.revisions(key);
        long bytes = 0;
        // One more than is shown, to tell what the last one changed.
        for (KeyRevision one : revisions.subList(0, (int) Math.min(revisions.size(), most + 1L))) {
            long readable = Math.max(one.revision(), history.compactRevision());
            found.put(one.revision(), one.deleted() ? Optional.empty() : history.valueBefore(key, readable + 1).map(NodeRequests::parse));
            bytes += found.get(one.revision()).map(kv -> kv.getValue().size()).orElse(0);
            if (bytes > MOST_BYTES && found.size() > 1) {
                break;
            }
        }
        if (found.size() == revisions.size() && found.size() <= most) {
            addSaved(key);
        }
        RevisionTimes.Lookup times = open.times().lookup();
        List<KeyVersion> versions = new ArrayList<>();
        for (Map.Entry<Long, Optional<KeyValue>> one : found.descendingMap().entrySet()) {
            Optional<KeyValue> before = Optional.ofNullable(found.lowerEntry(one.getKey())).flatMap(Map.Entry::getValue);
            List<String> changes = one.getValue().isPresent() && before.isPresent()
                    ? ValueChanges.between(before.get().getValue(), one.getValue().get().getValue()) : List.of();
            versions.add(new KeyVersion(one.getKey(), times.time(one.getKey()), one.getValue().map(KeyValue::getValue),
                    one.getValue().map(KeyValue::getLease).orElse(0L), changes));
            if (versions.size() == most) {
                break;
            }
        }
        return versions;
    }

    private void addSaved(ByteString key) {
        for (Group group : open.recorder().groups()) {
            if (group.isOfSingleKeys() ? group.hasKey(key) : key.startsWith(group.prefix())) {
                try (RecycleBin.Values values = open.bin().read(Place.of(group.firstRevision()), group.lastRevision())) {
                    values.forEachRemaining(deleted -> add(key, deleted));
                } catch (IOException failure) {
                    throw new UncheckedIOException("the recycle bin cannot be read", failure);
                }
            }
        }
    }

    private void add(ByteString key, DeletedKey deleted) {
        KeyValue kv = DeletionRecorder.keyValue(deleted);
        if (kv.getKey().equals(key)) {
            found.putIfAbsent(kv.getModRevision(), Optional.of(kv));
            found.putIfAbsent(deleted.place().revision(), Optional.empty());
        }
    }
}
