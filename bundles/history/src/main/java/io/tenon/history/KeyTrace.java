package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Version;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The versions of one key that the undo of a span needs, from any source. Others in between may be missing, so a lookup is right only for the start and the end
 * of the span, and for deletions. Used by one thread.
 */
final class KeyTrace {
    private final ByteString key;
    /** By the revision that has replaced each. A version that is still valid at the end of the span may have any later revision. */
    private final NavigableMap<Long, Kept> versions = new TreeMap<>();
    /** The last deletion that belongs to the span; 0 for none. */
    private long deletedRevision;
    private long otherDeletedRevision;
    private Optional<KeyValue> lostWithLease = Optional.empty();

    /**
     * A version whose value is read when it is needed.
     *
     * @param header has no value
     */
    record Kept(KeyValue header, Supplier<ByteString> value) {

        /** A version whose value is in the heap. */
        static Kept of(KeyValue version) {
            return new Kept(version.toBuilder().clearValue().build(), version::getValue);
        }

        KeyValue read() {
            return header.toBuilder().setValue(value.get()).build();
        }

        boolean hasContentOf(KeyValue other) {
            return header.getLease() == other.getLease() && value.get().equals(other.getValue());
        }

        long revision() {
            return header.getModRevision();
        }

        long createRevision() {
            return header.getCreateRevision();
        }

        Version until(long replacedRevision) {
            return new Version(revision(), replacedRevision, value);
        }
    }

    KeyTrace(ByteString key) {
        this.key = key;
    }

    ByteString key() {
        return key;
    }

    /** By the revision that has replaced each; that is exact within the span. */
    NavigableMap<Long, Kept> versions() {
        return Collections.unmodifiableNavigableMap(versions);
    }

    boolean has(long replacedRevision) {
        return versions.containsKey(replacedRevision);
    }

    /** Whether a version was replaced in the revisions {@code [from, to)}. */
    boolean hasReplaced(long from, long to) {
        return from < to && !versions.subMap(from, to).isEmpty();
    }

    void add(long replacedRevision, Kept version) {
        versions.put(replacedRevision, version);
    }

    /** Notes a deletion that belongs to the span. The deleted version was added before. */
    void deleteAt(long revision) {
        deletedRevision = Math.max(deletedRevision, revision);
    }

    /** 0 if no deletion belongs to the span. */
    long lastDeletion() {
        return deletedRevision;
    }

    /** The version that {@link #lastDeletion} has removed. */
    Optional<Kept> lastDeleted() {
        return Optional.ofNullable(versions.get(deletedRevision));
    }

    /** Notes a deletion that does not belong to the span. */
    void noteOtherDeletion(long revision) {
        otherDeletedRevision = Math.max(otherDeletedRevision, revision);
    }

    /** Notes that the key existed at the start of the span, and that its value has gone with its lease. */
    void loseWithLease() {
        lostWithLease = Optional.of(KeyValue.newBuilder().setKey(key).build());
    }

    /** After {@link #loseWithLease}: the key without a value. */
    Optional<KeyValue> lostWithLease() {
        return lostWithLease;
    }

    /** Whether a deletion has followed that does not belong to the span. */
    boolean isDeletedLater() {
        return otherDeletedRevision > deletedRevision;
    }

    /** Empty if the key did not exist then. If the source lacks that version, this is a later one, with a revision beyond the given one. */
    Optional<Kept> at(long revision) {
        return Optional.ofNullable(versions.higherEntry(revision)).map(Map.Entry::getValue).filter(kept -> kept.createRevision() <= revision);
    }

    /** The deletion after which the span has left the key absent; 0 for none. */
    long finalDeletion(Revisions span) {
        return deletedRevision > span.last() || at(span.last()).isEmpty() ? deletedRevision : 0;
    }

    /** The last version in the span, or the last one before the deletion. */
    Optional<Kept> newest(Revisions span) {
        long deleted = finalDeletion(span);
        return deleted > 0 ? Optional.of(versions.get(deleted)) : at(span.last());
    }

    /** A version, and if its deletion had begun or may have, earlier ones as in {@link RestorePlan.Candidate}. */
    List<Version> withUnmarked(Kept newest, KeyInterpreter interpreter) {
        List<Version> found = new ArrayList<>(List.of(newest.until(Long.MAX_VALUE)));
        Phase phase = interpreter.phase(newest.read());
        for (Map.Entry<Long, Kept> entry : versions.descendingMap().entrySet()) {
            Kept earlier = entry.getValue();
            if (phase == Phase.LIVE || found.size() > EarlierVersions.MAX_UNREADABLE_VERSIONS) {
                break;
            }
            if (earlier.createRevision() == newest.createRevision() && earlier.revision() < found.getLast().revision()) {
                phase = interpreter.phase(earlier.read());
                if (phase != Phase.BEING_DELETED) {
                    found.add(earlier.until(Math.min(entry.getKey(), found.getLast().revision())));
                }
            }
        }
        return found;
    }

    /** For an object that has a {@link #lastDeleted} version. */
    RestorePlan.Candidate toCandidate(Installations installations) {
        Kept last = lastDeleted().orElseThrow();
        return new RestorePlan.Candidate(key, installations.kind(last.read()), withUnmarked(last, installations.of(key).orElseThrow()));
    }

    /** For a key that has a {@link #newest} version. */
    ChangedKey toChangedKey(Revisions span, String kind, KeyInterpreter interpreter) {
        Kept newest = newest(span).orElseThrow();
        Optional<Version> before = at(span.first() - 1)
                .map(kept -> kept.until(kept.revision() == newest.revision() ? Long.MAX_VALUE : versions.ceilingKey(span.first())));
        return new ChangedKey(key, kind, before, withUnmarked(newest, interpreter), newest.createRevision(), finalDeletion(span));
    }
}
