package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.DeletedPage;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.api.memory.HeapAccount;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.KeyRange;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.spi.history.KeyInterpreter.Retention;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;

/**
 * The version that an object had before each change of its spec, and before its mark of deletion. So the spec at any revision is that of the first version
 * that was replaced or deleted after it. These versions have a bin of their own, so that they displace nothing that an undelete needs. The place of a version
 * is the revision that has replaced it. The recorder's thread saves; any thread reads.
 */
final class SpecChanges {
    /** Each of the two lists of one compaction may take this part of the memory of a task. */
    private static final int TASK_PARTS = 8;
    /** The heap that one entry needs, beside its key. */
    private static final int ENTRY_BYTES = 150;
    /** Each compaction that is applied while the changed keys are listed costs one. */
    private static final int MAX_LISTING_ATTEMPTS = 3;

    private final Interpretation interpretation;
    private final KeyHistory history;
    private final RecycleBin bin;

    /** A version, by its key and a revision behind it. */
    private record Replaced(long revision, ByteString key) {

        static Replaced of(long revision, ByteString key) {
            return new Replaced(revision, ByteString.copyFrom(key.toByteArray())); // a part of a ByteString keeps all of it in memory
        }

        long sizeBytes() {
            return ENTRY_BYTES + (long) key.size();
        }
    }

    SpecChanges(Interpretation interpretation, RecycleBin bin) {
        this.interpretation = interpretation;
        history = interpretation.history();
        this.bin = bin;
    }

    RecycleBin bin() {
        return bin;
    }

    /** Visits the saved versions that were replaced in these revisions, both included, oldest first. The visitor also gets the replacing revision. */
    void inBin(long fromRevision, long toRevision, ObjLongConsumer<KeyValue> visitor) throws IOException {
        inBin(fromRevision, toRevision, visitor, (_, _) -> { });
    }

    /** @param withheld gets the versions that were saved without their values; see {@link Interpretation#isWithheld} */
    void inBin(long fromRevision, long toRevision, ObjLongConsumer<KeyValue> visitor, ObjLongConsumer<KeyValue> withheld) throws IOException {
        try (RecycleBin.Values values = bin.read(Place.of(fromRevision), toRevision)) {
            values.forEachRemaining(saved -> {
                KeyValue record = DeletionRecorder.keyValue(saved);
                (record.getKey().isEmpty() ? withheld : visitor).accept(version(record), saved.place().revision());
            });
        }
    }

    /** The record of a withheld version has its key in the place of the value. An older release thus never takes it for a version with an empty value. */
    private static KeyValue withoutValue(KeyValue version) {
        return version.toBuilder().clearKey().setValue(version.getKey()).build();
    }

    /** The version in a record of this bin. Its value is empty if it was withheld. */
    static KeyValue version(KeyValue record) {
        return record.getKey().isEmpty() ? record.toBuilder().setKey(record.getValue()).clearValue().build() : record;
    }

    /** Empty if no changes are kept. */
    private List<KeyRange> followed() {
        return bin.size().limitBytes() == 0 ? List.of() : interpretation.followed();
    }

    /**
     * Visits the key of an object with each revision that has changed its spec or marked it, newest first.
     *
     * @return the revision from which all of them were visited: a later one than asked for if a version is gone
     */
    private long walk(Replaced last, long fromRevision, ObjLongConsumer<ByteString> visitor) {
        Optional<KeyInterpreter> interpreter = interpretation.of(last.key);
        if (interpreter.isEmpty()) {
            return interpretation.current().get().isPresent() ? fromRevision : last.revision;
        }
        Optional<KeyValue> newest = interpretation.before(last.revision).get(last.key);
        if (newest.isEmpty()) {
            return last.revision;
        }
        KeyValue later = newest.get();
        // The application may have taken over an object that a user had written.
        Retention retention = interpreter.get().retention(later);
        if (retention == Retention.EXPENDABLE || retention == Retention.LAST_VALUE && interpretation.before(fromRevision).get(last.key)
                .filter(first -> interpreter.get().retention(first) != Retention.EACH_SPEC).isPresent()) {
            return fromRevision;
        }
        while (later.getVersion() > 1 && later.getModRevision() >= fromRevision) {
            Optional<KeyValue> earlier = interpretation.before(later.getModRevision()).get(last.key);
            if (earlier.isEmpty()) {
                return later.getModRevision() + 1;
            }
            if ((retention == Retention.EACH_SPEC || interpreter.get().retention(earlier.get()) == Retention.EACH_SPEC)
                    && isKept(interpreter.get(), earlier.get(), later)) {
                visitor.accept(last.key, later.getModRevision());
            }
            later = earlier.get();
        }
        return fromRevision;
    }

    private static boolean isKept(KeyInterpreter interpreter, KeyValue earlier, KeyValue later) {
        return switch (interpreter.change(earlier, later)) {
            case NONE -> false;
            case STATUS -> interpreter.phase(later) == Phase.BEING_DELETED && interpreter.phase(earlier) == Phase.LIVE;
            case SPEC, UNKNOWN -> true;
        };
    }

    /** Saves the versions that one compaction is about to remove. Used once. */
    final class Saving {
        private final long toRevision;
        /** Rises when the changes of earlier revisions cannot all be saved. */
        private long fromRevision;
        private boolean isHeapTooSmall;
        private final List<Replaced> deleted = new ArrayList<>();
        private long deletedBytes;
        private final NavigableSet<Replaced> found = new TreeSet<>(Comparator.comparingLong(Replaced::revision)
                .thenComparing(Replaced::key, ByteString.unsignedLexicographicalComparator()));
        private long foundBytes;

        /** @param revisions of which {@link #add} gets all deleted objects */
        Saving(CompleteRevisions.Span revisions) {
            fromRevision = Math.max(revisions.from(), bin.completeRevision() + 1);
            toRevision = revisions.to();
        }

        /** Notes the last version of a deleted key. No failure of the interpreter may end the saving of the deleted values. */
        void add(KeyValue last) {
            if (last.getVersion() == 1 || last.getModRevision() < fromRevision || interpretation.of(last.getKey()).isEmpty()) {
                return;
            }
            Replaced object = Replaced.of(last.getModRevision() + 1, last.getKey());
            if (deletedBytes + object.sizeBytes() > HeapAccount.taskBytes() / TASK_PARTS) {
                isHeapTooSmall = true;
                fromRevision = object.revision;
            } else {
                deletedBytes += object.sizeBytes();
                deleted.add(object);
            }
        }

        /** Some deleted objects are gone already, so these revisions stay a gap. */
        void giveUp() {
            fromRevision = toRevision + 1;
        }

        /** The versions, and the record of the revisions for which they are complete, are durable on return. */
        void finish() throws IOException {
            try {
                List<KeyRange> ranges = fromRevision > toRevision ? List.of() : followed();
                if (!ranges.isEmpty()) {
                    findInExisting(ranges);
                    deleted.forEach(this::find);
                    write();
                }
            } catch (LinkageError mismatch) {
                throw new IOException("the bundle of the interpreter does not fit this one", mismatch);
            }
            if (isHeapTooSmall) {
                throw new IOException("the changes of objects before revision " + fromRevision + " were not all saved, because the heap is too small");
            }
        }

        /** A later compaction may have been applied already. It has not removed rows yet, but only its own revision can be listed. */
        private void findInExisting(List<KeyRange> ranges) {
            long listedRevision = toRevision;
            for (int attempt = 1;; attempt++) {
                long revision = Math.max(toRevision, history.compactRevision());
                addDeleted(listedRevision + 1, revision);
                listedRevision = revision;
                try {
                    ranges.forEach(range -> interpretation.updated(range, fromRevision, revision, kv -> find(Replaced.of(kv.getModRevision() + 1, kv.getKey()))));
                    return;
                } catch (RefusedException refused) {
                    if (!refused.refusal().equals(Refusals.COMPACTED) || attempt == MAX_LISTING_ATTEMPTS) {
                        throw refused;
                    }
                }
            }
        }

        private void addDeleted(long from, long to) {
            Optional<Place> place = Optional.of(Place.of(from)).filter(_ -> from <= to);
            while (place.isPresent()) {
                DeletedPage page = history.deleted(place.get(), to);
                page.keys().forEach(key -> add(DeletionRecorder.keyValue(key)));
                place = page.next();
            }
        }

        private void find(Replaced last) {
            if (history.deletedFrom() > toRevision) {
                throw new IllegalStateException("the compaction of revision " + toRevision + " did not wait until the changes of objects were saved");
            }
            long visitedFrom = walk(last, fromRevision, this::keep);
            fromRevision = Math.max(fromRevision, visitedFrom);
        }

        /** The newest changes stay if the heap is too small for all. */
        private void keep(ByteString key, long replacedRevision) {
            Replaced version = new Replaced(replacedRevision, key);
            if (replacedRevision <= toRevision && found.add(version)) {
                foundBytes += version.sizeBytes();
            }
            while (foundBytes > HeapAccount.taskBytes() / TASK_PARTS) {
                Replaced oldest = found.removeFirst();
                foundBytes -= oldest.sizeBytes();
                fromRevision = Math.max(fromRevision, oldest.revision + 1);
                isHeapTooSmall = true;
            }
        }

        private void write() throws IOException {
            try (RecycleBin.Writer writer = bin.new Writer()) {
                Place place = Place.of(0);
                for (Replaced one : found) {
                    place = place.revision() == one.revision ? new Place(one.revision, place.sub() + 1) : Place.of(one.revision);
                    Optional<ByteString> version = history.retainedBefore(one.key, one.revision).map(NodeRequests::parse)
                            .map(kv -> (interpretation.isWithheld(kv, one.revision) ? withoutValue(kv) : kv).toByteString());
                    if (version.isPresent()) {
                        writer.add(new DeletedKey(place, version.get()));
                    } else {
                        fromRevision = Math.max(fromRevision, one.revision + 1);
                    }
                }
                writer.finish();
                bin.markComplete(Math.max(fromRevision, history.deletedFrom()), toRevision);
                writer.checkAllKept();
            }
        }
    }
}
