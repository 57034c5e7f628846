package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.memory.HeapBudget;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The keys of a recorded deletion, each once and with its newest value in that deletion. An absent key may have been written and deleted again since, on
 * purpose, so all later deletions are read first. Keys are kept as hashes of 64 bits: the memory does not depend on their length. Used once, by one thread;
 * blocks on the disk.
 */
final class UndeletedKeys implements PastKey.Source, Closeable {
    /** With 16 bytes for each key, this is an eighth of the heap. The index of the keyspace needed more while these keys existed. */
    private static final long MAX_KEYS = HeapBudget.TASK.bytes() / 32;

    private final KeyHistory history;
    private final GroupIndex index;
    private final Group group;
    private final MessageDigest digest = sha256();
    /** One for each value of the group, sorted. The place that a binary search finds is that of the key in the next two fields. */
    private final long[] hashes;
    /** The last revision in which the group has the key. */
    private final long[] revisions;
    private final BitSet deletedAgain = new BitSet();
    private final DeletedValues values;
    private final long givenUp;

    /** @throws io.tenon.api.RefusedException the group has too many keys for the heap */
    UndeletedKeys(KeyHistory history, RecycleBin bin, DeletionRecorder recorder, Group group) throws IOException {
        this.history = history;
        index = recorder.index();
        this.group = group;
        hashes = readHashes(bin);
        revisions = new long[hashes.length];
        readDeletions(bin);
        recorder.visitLeased(group.firstRevision(), this::noteEndOfLease);
        givenUp = gone() == 0 ? 0 : Math.min(gone(), bin.givenUp(group.firstRevision(), group.lastRevision(),
                deleted -> index.contains(group, deleted.place().revision(), DeletionRecorder.keyValue(deleted).getKey())));
        values = new DeletedValues(history, bin, group.firstRevision(), group.lastRevision());
    }

    private long[] readHashes(RecycleBin bin) throws IOException {
        LongStream.Builder all = LongStream.builder();
        long count = 0;
        try (DeletedValues own = new DeletedValues(history, bin, group.firstRevision(), group.lastRevision())) {
            while (own.hasNext()) {
                DeletedKey deleted = own.next();
                ByteString key = DeletionRecorder.keyValue(deleted).getKey();
                if (index.contains(group, deleted.place().revision(), key)) {
                    if (++count > MAX_KEYS) {
                        throw Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "deletion " + group.number() + " has more than " + MAX_KEYS
                                + " keys, too many for the heap; start this member with a larger TENON_HEAP").asException();
                    }
                    all.add(hash(key));
                }
            }
        }
        long[] sorted = all.build().toArray();
        Arrays.sort(sorted);
        return sorted;
    }

    private void readDeletions(RecycleBin bin) throws IOException {
        try (DeletedValues all = new DeletedValues(history, bin, group.firstRevision(), history.revision())) {
            all.forEachRemaining(deleted -> {
                ByteString key = DeletionRecorder.keyValue(deleted).getKey();
                int at = Arrays.binarySearch(hashes, hash(key));
                if (at >= 0) {
                    boolean own = index.contains(group, deleted.place().revision(), key);
                    revisions[at] = own ? deleted.place().revision() : revisions[at];
                    deletedAgain.set(at, !own);
                }
            });
        }
    }

    private void noteEndOfLease(ByteString key, long revision) {
        int at = Arrays.binarySearch(hashes, hash(key));
        if (at >= 0 && revision > revisions[at]) {
            deletedAgain.set(at);
        }
    }

    private long hash(ByteString key) {
        digest.update(key.asReadOnlyByteBuffer());
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    /** How many keys of the group have no value any more. */
    long gone() {
        return Math.max(0, group.keys() - hashes.length);
    }

    /** How many of those a restore leaves out anyway: the bin gives up objects that their application makes again, and only a raw restore writes these. */
    long goneButUnwanted(Handling handling) {
        return handling == Handling.RAW ? 0 : givenUp;
    }

    @Override
    public Optional<PastKey> next() {
        while (values.hasNext()) {
            DeletedKey deleted = values.next();
            KeyValue kv = DeletionRecorder.keyValue(deleted);
            ByteString key = kv.getKey();
            long revision = deleted.place().revision();
            int at = Arrays.binarySearch(hashes, hash(key));
            if (at >= 0 && revisions[at] == revision) {
                return Optional.of(new PastKey(kv, () -> deletedAgain.get(at) || isDeletedAfter(key, revision)));
            }
        }
        return Optional.empty();
    }

    /** Finds the deletions that were made while the restore runs. */
    private boolean isDeletedAfter(ByteString key, long revision) {
        return history.revisions(key).stream().anyMatch(later -> later.deleted() && later.revision() > revision);
    }

    @Override
    public void close() throws IOException {
        values.close();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
