package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.memory.HeapAccount;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the versions of a span from the backup or a snapshot. A first pass finds the keys, and a second one their values, so that no other values are kept.
 * Used once, by one thread; blocks.
 */
final class ArchivedSpan implements HistoryArchive.Rows {
    /** Values that may still be replaced take up to this part of the memory of a task. Beyond it each one goes to the spool at once. */
    private static final int TASK_PARTS = 4;

    private final KeyTraces traces;
    private final Revisions revisions;
    private final Function<KeyValue, Phase> phases;
    private final Map<ByteString, Followed> followed = new HashMap<>();
    private long heldBytes;

    /** Chooses the writes whose keys are read. */
    interface Writes {
        boolean takesPut(ByteString key);

        boolean takesDeletion(long revision, ByteString key);
    }

    /** A key during the second pass. */
    private static final class Followed {
        private final KeyTrace trace;
        private final Set<Long> chosenDeletions = new HashSet<>();
        private Optional<Kept> current = Optional.empty();
        private long heldBytes;
        /** Rows up to this one are repetitions. */
        private long revision;

        Followed(KeyTrace trace) {
            this.trace = trace;
        }
    }

    ArchivedSpan(KeyTraces traces, Revisions revisions, Function<KeyValue, Phase> phases) {
        this.traces = traces;
        this.revisions = revisions;
        this.phases = phases;
    }

    /** @param endRevision of the whole span, of which the keyspace's history may have the rest */
    void read(SourceChain.Replay source, Writes writes, long endRevision) throws IOException {
        source.visit(revisions, new HistoryArchive.Rows() {
            @Override
            public void onPut(long revision, ByteString key, Supplier<KeyValue> version) {
                if (revision >= revisions.first() && writes.takesPut(key)) {
                    follow(key);
                }
            }

            @Override
            public void onDeletion(long revision, ByteString key) {
                if (revision >= revisions.first() && writes.takesDeletion(revision, key)) {
                    follow(key).chosenDeletions.add(revision);
                }
            }
        });
        if (!followed.isEmpty()) {
            source.visit(revisions, this);
        }
        for (Followed key : followed.values()) {
            if (key.current.isPresent() && !key.trace.hasReplaced(revisions.last() + 1, Long.MAX_VALUE)) {
                traces.add(key.current.get().read(), endRevision + 1);
            }
        }
    }

    private Followed follow(ByteString key) {
        KeyTrace trace = traces.trace(key);
        return followed.computeIfAbsent(trace.key(), _ -> new Followed(trace));
    }

    @Override
    public void onPut(long revision, ByteString name, Supplier<KeyValue> version) {
        Followed key = followed.get(name);
        if (key == null || revision <= key.revision) {
            return;
        }
        KeyValue next = version.get();
        boolean isFirst = revision >= revisions.first() && !key.trace.hasReplaced(revisions.first(), revision);
        if (key.current.isPresent() && (isFirst || isMark(key.current.get(), next, revision))) {
            traces.add(key.current.get().read(), revision);
        }
        release(key, revision);
        if (heldBytes > HeapAccount.taskBytes() / TASK_PARTS) {
            key.current = Optional.of(traces.spooled(key.trace, next));
        } else {
            ByteString value = ByteString.copyFrom(next.getValue().toByteArray());
            key.current = Optional.of(new Kept(next.toBuilder().setKey(key.trace.key()).clearValue().build(), () -> value));
            key.heldBytes = value.size();
            heldBytes += key.heldBytes;
        }
    }

    /** A value that cannot be read may be a mark. Before the span it is not taken for one, because a key may have had very many. */
    private boolean isMark(Kept replaced, KeyValue next, long revision) {
        return switch (phases.apply(next)) {
            case LIVE -> false;
            case BEING_DELETED -> phases.apply(replaced.read()) != Phase.BEING_DELETED;
            case UNKNOWN -> revision >= revisions.first() && !followed.get(next.getKey()).chosenDeletions.isEmpty();
        };
    }

    @Override
    public void onDeletion(long revision, ByteString name) {
        Followed key = followed.get(name);
        if (key == null || revision <= key.revision) {
            return;
        }
        if (key.current.isPresent() && key.chosenDeletions.contains(revision)) {
            traces.add(key.current.get().read(), revision).deleteAt(revision);
        } else if (revision >= revisions.first()) {
            key.trace.noteOtherDeletion(revision);
        }
        release(key, revision);
    }

    private void release(Followed key, long revision) {
        heldBytes -= key.heldBytes;
        key.heldBytes = 0;
        key.current = Optional.empty();
        key.revision = revision;
    }
}
