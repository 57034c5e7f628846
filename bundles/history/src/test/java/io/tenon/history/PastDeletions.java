package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.kv.KeyHistory;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Deletions in the order of their places; those before the first readable revision are refused. */
final class PastDeletions implements KeyHistory {
    private final List<DeletedKey> deleted = new ArrayList<>();
    /** The puts that no compaction has removed, oldest first. */
    final List<KeyValue> versions = new ArrayList<>();
    long readable;
    /** A compaction that is applied, and has not removed its rows yet. */
    long waitingCompaction = -1;
    /** Pages that can be read before a compaction removes everything. */
    int pagesLeft = Integer.MAX_VALUE;
    /** Reads that fail because the engine is away. */
    int closedReads;
    int versionReads;

    void add(long revision, long sub, String key, long lease) {
        add(new Place(revision, sub), KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8("value of " + key))
                .setLease(lease));
    }

    /** The value was written in the revision before. */
    void add(Place place, KeyValue.Builder kv) {
        deleted.add(new DeletedKey(place, kv.setModRevision(place.revision() - 1).build().toByteString()));
    }

    @Override
    public List<KeyRevision> revisions(ByteString key) {
        return deleted.reversed().stream().filter(one -> one.place().revision() >= readable && DeletionRecorder.keyValue(one).getKey().equals(key))
                .map(one -> new KeyRevision(one.place().revision(), true)).toList();
    }

    @Override
    public long revision() {
        return Long.MAX_VALUE;
    }

    @Override
    public long compactRevision() {
        return Math.max(readable - 1, waitingCompaction);
    }

    @Override
    public Page read(Place from, int mostRevisions, long mostBytes) {
        throw new AssertionError("only deletions are read");
    }

    @Override
    public Optional<ByteString> valueBefore(ByteString key, long revision) {
        throw new AssertionError("only deletions are read");
    }

    @Override
    public Optional<ByteString> retainedBefore(ByteString key, long revision) {
        if (closedReads-- > 0) {
            throw new EngineClosedException();
        }
        versionReads++;
        return versions.reversed().stream().filter(kv -> kv.getKey().equals(key) && kv.getModRevision() < revision).findFirst().map(KeyValue::toByteString);
    }

    @Override
    public long deletedFrom() {
        return readable;
    }

    /** A page has two keys. */
    @Override
    public DeletedPage deleted(Place from, long toRevision) {
        if (closedReads-- > 0) {
            throw new EngineClosedException();
        }
        if (from.revision() < readable || pagesLeft-- == 0) {
            throw Refusals.COMPACTED.asException();
        }
        List<DeletedKey> left = deleted.stream().filter(key -> key.place().revision() <= toRevision).filter(key ->
                key.place().revision() > from.revision() || key.place().revision() == from.revision() && key.place().sub() >= from.sub()).toList();
        return new DeletedPage(left.subList(0, Math.min(2, left.size())), left.size() > 2 ? Optional.of(left.get(2).place()) : Optional.empty());
    }
}
