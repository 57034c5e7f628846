package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.KeyRange;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Comparator;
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
    private static final int MAX_STEPS = 1_000;
    /** In one compaction, with about 200 bytes of the heap for each. */
    private static final long MAX_VERSIONS = Runtime.getRuntime().maxMemory() / 2_048;

    private final Interpretation interpretation;
    private final RecycleBin bin;
    /** The bin has the versions that were replaced up to this revision. */
    private long savedRevision;

    /** A version, by its key and the revision that has replaced it. */
    private record Replaced(long revision, ByteString key) {
    }

    EarlierVersions(Interpretation interpretation, RecycleBin bin) {
        this.interpretation = interpretation;
        this.bin = bin;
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

    /** Collects the versions that one compaction is about to remove. */
    final class Saving {
        private final long fromRevision;
        private final long toRevision;
        private final Set<Replaced> found = new TreeSet<>(Comparator.comparingLong(Replaced::revision)
                .thenComparing(Replaced::key, ByteString.unsignedLexicographicalComparator()));
        private long leftOut;

        /** @param toRevision of the compaction */
        Saving(long toRevision) {
            fromRevision = Math.max(interpretation.history().deletedFrom(), Math.max(savedRevision, bin.purgedRevision()) + 1);
            this.toRevision = toRevision;
        }

        /** Adds the versions before the last one of an object. */
        void add(KeyValue last) {
            inKeyspace(last, (_, replacedRevision) -> {
                if (found.size() >= MAX_VERSIONS) {
                    leftOut++;
                } else if (replacedRevision >= fromRevision && replacedRevision <= toRevision) {
                    found.add(new Replaced(replacedRevision, ByteString.copyFrom(last.getKey().toByteArray())));
                }
            });
        }

        /** Adds the objects whose deletion is still under way, and saves all versions. They are durable on return. */
        void finish() throws IOException {
            if (bin.size().limitBytes() == 0 || fromRevision > toRevision) {
                return;
            }
            interpretation.current().get().ifPresent(this::addMarked);
            try (RecycleBin.Writer writer = bin.new Writer()) {
                long sub = 0;
                for (Replaced one : found) {
                    Optional<ByteString> version = interpretation.history().retainedBefore(one.key, one.revision);
                    if (version.isPresent()) {
                        writer.add(new DeletedKey(new Place(one.revision, sub++), version.get()));
                    }
                }
                writer.finish();
                savedRevision = toRevision;
                writer.checkAllKept();
            }
            if (leftOut > 0) {
                throw new IOException(leftOut + " versions from before a deletion were not saved, because the heap is too small");
            }
        }

        private void addMarked(KeyInterpreter interpreter) {
            for (KeyRange range : interpreter.slowlyDeleted(interpretation.now())) {
                // A later compaction may have been applied already; it has not removed rows yet, and keeps the version of its own revision.
                long revision = Math.max(toRevision, interpretation.history().compactRevision());
                interpretation.read(RangeRequest.newBuilder().setKey(range.from()).setRangeEnd(range.to()).setRevision(revision)
                        .setMinModRevision(fromRevision), stored -> {
                            if (interpreter.phase(stored) == Phase.BEING_DELETED) {
                                add(stored);
                            }
                        });
            }
        }
    }
}
