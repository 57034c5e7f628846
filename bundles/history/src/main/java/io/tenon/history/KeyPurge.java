package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/** Finds the saved values and the records that a purge removes. Used once, by one thread at a time; blocks on the disk. */
final class KeyPurge {
    private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    private final PurgeTarget target;
    private final List<Group> groups;
    private final GroupIndex index;
    /** The values of later deletions are only in the keyspace's history. */
    private final long savedRevision;
    /** By the number of the group. */
    private final Map<Long, Tally> tallies = new HashMap<>();
    private final List<Group> removedGroups = new ArrayList<>();
    private final List<Group> smallerGroups = new ArrayList<>();
    /** The objects that have earlier versions in their bin, and those of them that are purged. */
    private final Set<Life> withEarlier = new HashSet<>();
    private final Set<Life> purgedLives = new HashSet<>();
    private final PastPurges.Removed removed = new PastPurges.Removed();
    private long values;
    private long bytes;

    /** A key from one creation to its deletion. */
    private record Life(ByteString key, long createRevision) {

        static Life of(KeyValue kv) {
            return new Life(ByteString.copyFrom(kv.getKey().toByteArray()), kv.getCreateRevision());
        }
    }

    /** The saved values of one group: how many are purged, and the first and last key of the others. */
    private static final class Tally {
        private long purged;
        private Optional<ByteString> first = Optional.empty();
        private Optional<ByteString> last = Optional.empty();

        void keep(ByteString key) {
            first = Optional.of(BinaryOperator.minBy(KEY_ORDER).apply(key, first.orElse(key)));
            last = Optional.of(BinaryOperator.maxBy(KEY_ORDER).apply(key, last.orElse(key)));
        }
    }

    /** @param groups the records that may be changed */
    KeyPurge(PurgeTarget target, List<Group> groups, GroupIndex index, long savedRevision) {
        this.target = target;
        this.groups = groups;
        this.index = index;
        this.savedRevision = savedRevision;
    }

    boolean purges(DeletedKey deleted) {
        return target.hasDeletion(deleted.place().revision(), DeletionRecorder.keyValue(deleted).getKey());
    }

    /** As {@link #purges}, for a version from before a deletion or a change. Valid after {@link #plan}. */
    boolean purgesEarlier(DeletedKey version) {
        return purgesEarlier(SpecChanges.version(DeletionRecorder.keyValue(version)));
    }

    private boolean purgesEarlier(KeyValue version) {
        return target instanceof PurgeTarget.Line ? purgedLives.contains(Life.of(version)) : target.mayHave(version.getKey());
    }

    /** Reads the bins, and decides what becomes of each group. Changes nothing. */
    void plan(RecycleBin bin, EarlierVersions earlier, RecycleBin leasedNames) throws IOException {
        if (target instanceof PurgeTarget.Line) {
            earlier.inBothBins((version, _) -> withEarlier.add(Life.of(version)));
        }
        try (RecycleBin.Values saved = bin.read(Place.of(0), Long.MAX_VALUE)) {
            saved.forEachRemaining(this::count);
        }
        for (RecycleBin each : List.of(bin, leasedNames)) {
            collectRemoved(each, this::purges);
        }
        for (RecycleBin each : List.of(earlier.bin(), earlier.changes().bin())) {
            collectRemoved(each, this::purgesEarlier);
        }
        earlier.inBothBins((version, _) -> {
            if (purgesEarlier(version)) {
                values++;
                bytes += version.getSerializedSize();
            }
        });
        for (Group group : groups) {
            Tally tally = tallies.getOrDefault(group.number(), new Tally());
            if (tally.purged == 0 && (group.firstRevision() > savedRevision || !target.isNamedBy(group))) {
                continue;
            }
            if (tally.first.isEmpty() && group.lastRevision() <= savedRevision) {
                removedGroups.add(group);
            } else {
                smallerGroups.add(group.without(tally.purged, tally.first.orElse(group.prefix()), tally.last.orElse(group.prefix())));
            }
        }
    }

    private void collectRemoved(RecycleBin bin, Predicate<DeletedKey> isPurged) throws IOException {
        try (RecycleBin.Values saved = bin.read(Place.of(0), Long.MAX_VALUE)) {
            saved.forEachRemaining(one -> {
                if (isPurged.test(one)) {
                    removed.add(SpecChanges.version(DeletionRecorder.keyValue(one)), one.place().revision());
                }
            });
        }
    }

    /** Valid after {@link #plan}. */
    PastPurges.Removed removed() {
        return removed;
    }

    private void count(DeletedKey deleted) {
        long revision = deleted.place().revision();
        KeyValue kv = DeletionRecorder.keyValue(deleted);
        ByteString key = kv.getKey();
        Optional<Tally> tally = index.find(revision, key).map(group -> tallies.computeIfAbsent(group.number(), _ -> new Tally()));
        if (target.hasDeletion(revision, key)) {
            values++;
            bytes += deleted.kv().size();
            tally.ifPresent(ofGroup -> ofGroup.purged++);
            Optional.of(Life.of(kv)).filter(withEarlier::contains).ifPresent(purgedLives::add);
        } else {
            // A copy, because a part of a ByteString keeps all of it in memory.
            tally.ifPresent(ofGroup -> ofGroup.keep(ByteString.copyFrom(DeletedGroups.cut(key).toByteArray())));
        }
    }

    /** Removes the planned groups and keys from the records. */
    void change(DeletedGroups records) {
        records.removeAll(removedGroups);
        smallerGroups.forEach(records::replace);
    }

    /** Adds the values that no compaction has removed yet, for which it reads the keyspace's history. */
    PurgeResult result(RecorderThread.Opened open) throws IOException {
        Interpretation interpretation = open.recorder().earlier().interpretation();
        KeyHistory history = interpretation.history();
        long revision = history.revision();
        LongSummaryStatistics notCompacted = new LongSummaryStatistics();
        try (DeletedValues later = new DeletedValues(history, open.bin(), savedRevision + 1, revision)) {
            later.forEachRemaining(deleted -> {
                if (purges(deleted)) {
                    notCompacted.accept(deleted.place().revision());
                }
            });
        }
        target.overwritten().ifPresent(keys -> interpretation.updated(keys, savedRevision + 1, revision, kv -> notCompacted.accept(kv.getModRevision())));
        return new PurgeResult(values, bytes, (long) removedGroups.size() + smallerGroups.size(), notCompacted.getCount(), Math.max(0, notCompacted.getMax()),
                List.of());
    }
}
