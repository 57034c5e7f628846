package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The keys that a span has written or deleted. Their values are in a spool, and the rest is limited to the memory of a task. Used by one thread. */
final class KeyTraces {
    /** The heap that each key needs, beside its name, here and in the plan. */
    private static final int KEY_BYTES = 1 << 10;
    private static final int VERSION_BYTES = 200;

    private final ValueSpool spool;
    private final long maxBytes;
    private final Map<ByteString, KeyTrace> byKey = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private long heapBytes;

    KeyTraces(ValueSpool spool, long maxBytes) {
        this.spool = spool;
        this.maxBytes = maxBytes;
    }

    /**
     * Adds the key if it is new.
     *
     * @throws io.tenon.api.RefusedException there are too many keys for the heap
     */
    KeyTrace trace(ByteString key) {
        KeyTrace known = byKey.get(key);
        if (known != null) {
            return known;
        }
        reserve(KEY_BYTES + 3L * key.size());
        // A part of a row would keep the row in memory.
        KeyTrace added = new KeyTrace(ByteString.copyFrom(key.toByteArray()));
        byKey.put(added.key(), added);
        return added;
    }

    Optional<KeyTrace> find(ByteString key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /** In key order. */
    Collection<KeyTrace> all() {
        return byKey.values();
    }

    /** Adds a version, and its key if that is new. */
    KeyTrace add(KeyValue version, long replacedRevision) {
        KeyTrace trace = trace(version.getKey());
        if (!trace.has(replacedRevision)) {
            reserve(VERSION_BYTES);
            trace.add(replacedRevision, spooled(trace, version));
        }
        return trace;
    }

    /** Adds the versions from before the marks of deleted objects, as far as the member has them. */
    void addUnmarked(EarlierVersions earlier, Function<KeyValue, Phase> phases) throws IOException {
        Set<ByteString> marked = new HashSet<>();
        for (KeyTrace trace : all()) {
            trace.lastDeleted().map(Kept::read).filter(last -> phases.apply(last) != Phase.LIVE).ifPresent(last -> {
                earlier.inKeyspace(last, this::add);
                marked.add(trace.key());
            });
        }
        if (!marked.isEmpty()) {
            earlier.inBin((version, replacedRevision) -> {
                if (marked.contains(version.getKey()) && replacedRevision <= trace(version.getKey()).lastDeletion()) {
                    add(version, replacedRevision);
                }
            });
        }
    }

    /** Notes a deletion that is not undone, if its key is one of these. */
    void noteOtherDeletion(ByteString key, long revision) {
        find(key).ifPresent(trace -> trace.noteOtherDeletion(revision));
    }

    /** Notes the deletions of these keys that a source has in some revisions. Returns this. */
    KeyTraces noteDeletions(SourceChain.Replay source, Revisions revisions) throws IOException {
        source.visit(revisions, new HistoryArchive.Rows() {
            @Override
            public void onPut(long revision, ByteString key, Supplier<KeyValue> version) {
                // The store shows whether a key exists now.
            }

            @Override
            public void onDeletion(long revision, ByteString key) {
                noteOtherDeletion(key, revision);
            }
        });
        return this;
    }

    Kept spooled(KeyTrace trace, KeyValue version) {
        return new Kept(version.toBuilder().setKey(trace.key()).clearValue().build(), spool.add(version.getValue()));
    }

    private void reserve(long bytes) {
        heapBytes += bytes;
        if (heapBytes > maxBytes) {
            throw Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "more than " + byKey.size() + " keys are too many for the heap; restore them in parts with "
                    + "--prefix or --only, use 'undelete N' for a large range, or start this member with a larger TENON_HEAP").asException();
        }
    }
}
