package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.api.memory.HeapAccount;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.KeyRange;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;

/**
 * The versions that objects had before their deletion began. An application may mark an object first and delete it minutes later, so its last value says
 * "delete me", and a compaction in between removes the one before. These versions have a bin of their own, in which the place of a version is the revision that
 * has replaced it. The recorder's thread saves; any thread reads.
 */
final class EarlierVersions {
    /** Of a value that cannot be read. A deletion writes an object a few times at most. */
    static final int MAX_UNREADABLE_VERSIONS = 4;
    /** Of the versions of one key that are passed over. */
    private static final int MAX_STEPS = 200;
    /** The objects of one compaction may take this part of the memory of a task. */
    private static final int TASK_PARTS = 4;
    /** Of the heap for one object and its versions, beside its key. */
    private static final int ENTRY_BYTES = 300;

    private final Interpretation interpretation;
    private final RecycleBin bin;
    private final SpecChanges changes;
    /** The bin has the versions that were replaced up to this revision. */
    private long savedRevision;

    /** A version, by its key and the revision that has replaced it. */
    private record Replaced(long revision, ByteString key) {
    }

    EarlierVersions(Interpretation interpretation, RecycleBin bin, RecycleBin ofChanges) {
        this.interpretation = interpretation;
        this.bin = bin;
        savedRevision = bin.lastRevision();
        changes = new SpecChanges(interpretation, ofChanges);
    }

    /** Of these versions and of those before changes. */
    long sizeBytes() {
        return bin.size().sizeBytes() + changes.bin().size().sizeBytes();
    }

    /** As {@link #inBin}, and then the versions before changes. A version may come twice. */
    void inBothBins(ObjLongConsumer<KeyValue> visitor) throws IOException {
        inBin(visitor);
        changes.inBin(0, Long.MAX_VALUE, visitor);
    }

    SpecChanges changes() {
        return changes;
    }

    Interpretation interpretation() {
        return interpretation;
    }

    RecycleBin bin() {
        return bin;
    }

    /**
     * Visits the earlier versions of an object that the keyspace still has, newest first, up to the first one that is known to be live.
     *
     * @param visitor also gets the revision that has replaced the version
     */
    void inKeyspace(KeyValue last, ObjLongConsumer<KeyValue> visitor) {
        Optional<KeyInterpreter> interpreter = interpretation.of(last.getKey());
        Phase phase = interpreter.map(known -> known.phase(last)).orElse(Phase.LIVE);
        KeyValue later = last;
        int visited = 0;
        for (int step = 0; phase != Phase.LIVE && later.getVersion() > 1 && step < MAX_STEPS && visited < MAX_UNREADABLE_VERSIONS; step++) {
            Optional<KeyValue> earlier = interpretation.before(later.getModRevision()).get(last.getKey());
            if (earlier.isEmpty()) {
                return;
            }
            phase = interpreter.orElseThrow().phase(earlier.get());
            if (phase != Phase.BEING_DELETED) {
                visitor.accept(earlier.get(), later.getModRevision());
                visited++;
            }
            later = earlier.get();
        }
    }

    /** As {@link #inKeyspace}, for all versions in the bin, oldest first. Called after that: the bin has a version before the keyspace loses it. */
    void inBin(ObjLongConsumer<KeyValue> visitor) throws IOException {
        try (RecycleBin.Values values = bin.read(Place.of(0), Long.MAX_VALUE)) {
            values.forEachRemaining(saved -> visitor.accept(DeletionRecorder.keyValue(saved), saved.place().revision()));
        }
    }

    /** Saves the versions that one compaction is about to remove. It reads them after the values of deleted keys are saved, which matter more. */
    final class Saving {
        private final long fromRevision;
        private final long toRevision;
        /** The objects whose earlier versions are wanted: each with a revision behind its last version. */
        private final List<Replaced> wanted = new ArrayList<>();
        private long wantedBytes;
        private long leftOut;

        /** @param toRevision of the compaction */
        Saving(long toRevision) {
            fromRevision = Math.max(interpretation.history().deletedFrom(), Math.max(savedRevision, bin.purgedRevision()) + 1);
            this.toRevision = toRevision;
        }

        /** Notes the last version of a deleted key. No failure of the interpreter may end the saving of the other values. */
        void add(KeyValue last) {
            if (last.getVersion() == 1 || interpretation.of(last.getKey()).isEmpty()) {
                return;
            }
            wantedBytes += ENTRY_BYTES + last.getKey().size();
            if (wantedBytes > HeapAccount.taskBytes() / TASK_PARTS) {
                leftOut++;
            } else {
                wanted.add(new Replaced(last.getModRevision() + 1, ByteString.copyFrom(last.getKey().toByteArray())));
            }
        }

        /** Adds the objects whose deletion is still under way, and saves the earlier versions of all. They are durable on return. */
        void finish() throws IOException {
            Optional<KeyInterpreter> interpreter = interpretation.current().get();
            if (bin.size().limitBytes() == 0 || fromRevision > toRevision || interpreter.isEmpty()) {
                return;
            }
            try {
                interpretation.installations().all().forEach(this::addMarked);
                write(find());
            } catch (LinkageError mismatch) {
                throw new IOException("the bundle of the interpreter does not fit this one", mismatch);
            }
            if (leftOut > 0) {
                throw new IOException("the versions before " + leftOut + " deletions were not saved, because the heap is too small");
            }
        }

        private void addMarked(KeyInterpreter interpreter) {
            for (KeyRange range : interpreter.slowlyDeleted(interpretation.now())) {
                // A later compaction may have been applied already; it has not removed rows yet, and keeps the version of its own revision.
                long revision = Math.max(toRevision, interpretation.history().compactRevision());
                KeyInterpreter.KeyReader keys = interpretation.before(revision + 1);
                interpretation.read(RangeRequest.newBuilder().setKey(range.from()).setRangeEnd(range.to()).setRevision(revision)
                        .setMinModRevision(fromRevision).setKeysOnly(true),
                        changed -> keys.get(changed.getKey()).filter(stored -> interpreter.mayBeInDeletion(stored, keys)).ifPresent(this::add));
            }
        }

        private Set<Replaced> find() {
            Set<Replaced> found = new TreeSet<>(Comparator.comparingLong(Replaced::revision)
                    .thenComparing(Replaced::key, ByteString.unsignedLexicographicalComparator()));
            for (Replaced object : wanted) {
                interpretation.before(object.revision).get(object.key).ifPresent(last -> inKeyspace(last, (_, replacedRevision) -> {
                    if (replacedRevision >= fromRevision && replacedRevision <= toRevision) {
                        found.add(new Replaced(replacedRevision, object.key));
                    }
                }));
            }
            return found;
        }

        private void write(Set<Replaced> found) throws IOException {
            try (RecycleBin.Writer writer = bin.new Writer()) {
                long sub = 0;
                for (Replaced one : found) {
                    Optional<ByteString> version = interpretation.history().retainedBefore(one.key, one.revision)
                            .filter(kv -> !interpretation.isWithheld(NodeRequests.parse(kv), one.revision));
                    if (version.isPresent()) {
                        writer.add(new DeletedKey(new Place(one.revision, sub++), version.get()));
                    }
                }
                writer.finish();
                savedRevision = toRevision;
                writer.checkAllKept();
            }
        }
    }
}
