package io.tenon.mvcc.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Keys, and the run of each. Runs that grew too long have their older part in {@link #histories}.
 *
 * <p>No array changes once the leaf has it, and none has spare space: a change replaces only the arrays that it affects. So a new revision of a key leaves
 * the keys shared with the views that readers hold, and the size of a leaf does not depend on the order in which its keys came.
 */
final class Leaf extends IndexNode {
    /** The longest runs of one key more than this end below 65,536, so that their starts are chars. */
    static final int MAX_KEYS = 48;
    /** A leaf with longer keys is split. The prefix counts for each key, because one more key can take it away. */
    static final int MAX_KEY_BYTES = 16 * 1024;
    private static final int OBJECT_BYTES = 64;
    private static final byte[] NO_RUNS = {};
    private static final char[] NO_STARTS = {};
    private static final OlderRevisions[] NONE = {};

    /** A {@link KeyBlock}. */
    private byte[] keys = KeyBlock.EMPTY;
    /** The epoch in which {@link #keys} was made. Only its lower half fits into the object; the difference of two epochs is right all the same. */
    private int keysEpoch;
    private byte[] runs = NO_RUNS;
    /** For each key, ascending from 0. */
    private char[] runStarts = NO_STARTS;
    /** For each key, or empty if no key has one. */
    private OlderRevisions[] histories = NONE;

    /** A key with all its revisions, on its way to another leaf. */
    record Entry(byte[] key, byte[] run, Optional<OlderRevisions> history) {
    }

    Leaf(long epoch) {
        super(epoch);
        keysEpoch = (int) epoch;
        heapBytes = bytesWithoutHistories();
    }

    /** @param entries at least one, strictly ascending */
    static Leaf of(long epoch, List<Entry> entries) {
        Leaf leaf = new Leaf(epoch);
        leaf.keys = KeyBlock.of(entries.stream().map(Entry::key).toList());
        leaf.runs = new byte[entries.stream().mapToInt(entry -> entry.run.length).sum()];
        leaf.runStarts = new char[entries.size()];
        int at = 0;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            leaf.runStarts[i] = (char) at;
            System.arraycopy(entry.run, 0, leaf.runs, at, entry.run.length);
            at += entry.run.length;
            if (entry.history.isPresent()) {
                leaf.history(i, entry.history.get());
            }
        }
        leaf.sumUp();
        return leaf;
    }

    /** This leaf when it belongs to the writer, else a copy that does. */
    Leaf owned(long writerEpoch) {
        if (epoch == writerEpoch) {
            return this;
        }
        Leaf copy = new Leaf(writerEpoch);
        copy.copySums(this);
        copy.keys = keys;
        copy.keysEpoch = keysEpoch;
        copy.runs = runs;
        copy.runStarts = runStarts;
        copy.histories = histories;
        return copy;
    }

    @Override
    int count() {
        return KeyBlock.count(keys);
    }

    /** A {@link KeyBlock}. */
    byte[] keys() {
        return keys;
    }

    /** The heap that the keys take if they have not changed since the end of an epoch, and 0 otherwise. */
    long keyBytesSince(long earlierEpoch) {
        return keysEpoch - (int) earlierEpoch <= 0 ? arrayBytes(keys.length) : 0;
    }

    byte[] key(int i) {
        return KeyBlock.key(keys, i);
    }

    /** Place of a key; {@code -(place + 1)} where it would be inserted. */
    int find(byte[] key) {
        return KeyBlock.find(keys, key);
    }

    /** First place whose key is not below this one. */
    int ceiling(byte[] key) {
        int place = find(key);
        return place < 0 ? -(place + 1) : place;
    }

    byte[] runs() {
        return runs;
    }

    /** Where run i begins, which is where the one before ends. */
    int runStart(int i) {
        return i < runStarts.length ? runStarts[i] : runs.length;
    }

    RevisionCursor open(int i, RevisionCursor revisionCursor) {
        return revisionCursor.open(runs, runStarts[i]);
    }

    /** A copy of the run of a key. */
    byte[] run(int i) {
        return Arrays.copyOfRange(runs, runStart(i), runStart(i + 1));
    }

    Entry entry(int i) {
        return new Entry(key(i), run(i), hasHistory(i) ? Optional.of(histories[i]) : Optional.empty());
    }

    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>(count());
        for (int i = 0; i < count(); i++) {
            entries.add(entry(i));
        }
        return entries;
    }

    boolean hasHistory(int i) {
        return histories.length > 0 && histories[i] != null;
    }

    /** Only when {@link #hasHistory}. */
    OlderRevisions history(int i) {
        return histories[i];
    }

    void history(int i, OlderRevisions olderRevisions) {
        heapBytes += olderRevisions.heapBytes() - (hasHistory(i) ? histories[i].heapBytes() : 0) - bytesWithoutHistories();
        histories = Arrays.copyOf(histories, count());
        histories[i] = olderRevisions;
        heapBytes += bytesWithoutHistories();
    }

    void dropHistory(int i) {
        heapBytes -= histories[i].heapBytes() + bytesWithoutHistories();
        OlderRevisions[] others = histories.clone();
        others[i] = null;
        histories = Arrays.stream(others).allMatch(Objects::isNull) ? NONE : others;
        heapBytes += bytesWithoutHistories();
    }

    void insert(int i, byte[] key, byte[] run, int runLength) {
        heapBytes -= bytesWithoutHistories();
        int count = count();
        keys = KeyBlock.with(keys, i, key);
        keysEpoch = (int) epoch;
        char[] starts = Arrays.copyOf(runStarts, count + 1);
        for (int k = i; k < count; k++) {
            starts[k + 1] = (char) (runStarts[k] + runLength);
        }
        starts[i] = (char) runStart(i);
        spliceRuns(starts[i], starts[i], run, runLength);
        runStarts = starts;
        if (histories.length > 0) {
            histories = Arrays.copyOf(histories, count + 1);
            System.arraycopy(histories, i, histories, i + 1, count - i);
            histories[i] = null;
        }
        heapBytes += bytesWithoutHistories();
    }

    void replaceRun(int i, byte[] run, int runLength) {
        heapBytes -= bytesWithoutHistories();
        int growth = runLength - (runStart(i + 1) - runStart(i));
        spliceRuns(runStart(i), runStart(i + 1), run, runLength);
        runStarts = runStarts.clone();
        for (int k = i + 1; k < runStarts.length; k++) {
            runStarts[k] = (char) (runStarts[k] + growth);
        }
        heapBytes += bytesWithoutHistories();
    }

    /** Removes a key that has no history. */
    void remove(int i) {
        heapBytes -= bytesWithoutHistories();
        int count = count() - 1;
        int runLength = runStart(i + 1) - runStart(i);
        keys = KeyBlock.without(keys, i);
        keysEpoch = (int) epoch;
        spliceRuns(runStart(i), runStart(i + 1), NO_RUNS, 0);
        char[] starts = Arrays.copyOf(runStarts, count);
        for (int k = i; k < count; k++) {
            starts[k] = (char) (runStarts[k + 1] - runLength);
        }
        runStarts = starts;
        if (histories.length > 0) {
            OlderRevisions[] others = Arrays.copyOf(histories, count);
            System.arraycopy(histories, i + 1, others, i, count - i);
            histories = others;
        }
        heapBytes += bytesWithoutHistories();
    }

    /** Replaces the bytes {@code [from, to)} of the runs. */
    private void spliceRuns(int from, int to, byte[] run, int runLength) {
        byte[] spliced = Arrays.copyOf(runs, runs.length - (to - from) + runLength);
        System.arraycopy(run, 0, spliced, from, runLength);
        System.arraycopy(runs, to, spliced, from + runLength, runs.length - to);
        runs = spliced;
    }

    boolean overflows() {
        return count() > MAX_KEYS || KeyBlock.keyBytes(keys) > MAX_KEY_BYTES && count() > 1;
    }

    /** Two leaves, each with about half of the bytes of the keys. */
    List<Leaf> halves() {
        List<Entry> entries = entries();
        int middle = 1;
        for (long bytes = entries.getFirst().key.length; middle < count() - 1 && bytes < KeyBlock.keyBytes(keys) / 2; middle++) {
            bytes += entries.get(middle).key.length;
        }
        return List.of(of(epoch, entries.subList(0, middle)), of(epoch, entries.subList(middle, count())));
    }

    /** The shortest bound between this leaf and the next one: it is above every key here, and not above any key there. */
    byte[] boundBefore(Leaf next) {
        byte[] first = next.key(0);
        return Arrays.copyOf(first, KeyHeads.common(key(count() - 1), first) + 1);
    }

    /** This leaf and the next one as one leaf of the given epoch. */
    Leaf join(Leaf next, long writerEpoch) {
        List<Entry> entries = entries();
        entries.addAll(next.entries());
        return of(writerEpoch, entries);
    }

    void sumUp() {
        keyCount = count();
        live = 0;
        stale = 0;
        newest = 0;
        heapBytes = bytesWithoutHistories();
        RevisionCursor revisionCursor = new RevisionCursor();
        for (int i = 0; i < count(); i++) {
            open(i, revisionCursor);
            live += revisionCursor.tombstone() ? 0 : 1;
            stale += isStale(revisionCursor, hasHistory(i)) ? 1 : 0;
            newest = Math.max(newest, revisionCursor.main());
            heapBytes += hasHistory(i) ? histories[i].heapBytes() : 0;
        }
    }

    private long bytesWithoutHistories() {
        return OBJECT_BYTES + arrayBytes(keys.length) + arrayBytes(runs.length) + arrayBytes((long) Character.BYTES * runStarts.length)
                + (histories.length == 0 ? 0 : arrayBytes((long) REFERENCE_BYTES * histories.length));
    }

    static boolean isStale(RevisionCursor newest, boolean hasHistory) {
        return newest.tombstone() || newest.remaining() > 0 || hasHistory;
    }

    /** JDK arrays alone, and the leaf's own: keys, runs, their starts, and per key the runs of its history or nothing. */
    @Override
    Object[] park() {
        byte[][][] older = new byte[histories.length][][];
        for (int i = 0; i < older.length; i++) {
            RevisionChunk[] chunks = hasHistory(i) ? histories[i].chunks() : new RevisionChunk[0];
            older[i] = Arrays.stream(chunks).map(RevisionChunk::run).toArray(byte[][]::new);
        }
        return new Object[] {keys, runs, runStarts, older};
    }

    static Leaf unpark(Object[] parked) {
        Leaf leaf = new Leaf(0);
        leaf.keys = (byte[]) parked[0];
        leaf.runs = (byte[]) parked[1];
        leaf.runStarts = (char[]) parked[2];
        byte[][][] older = (byte[][][]) parked[3];
        for (int i = 0; i < older.length; i++) {
            if (older[i].length > 0) {
                leaf.history(i, new OlderRevisions(Arrays.stream(older[i]).map(RevisionChunk::of).toArray(RevisionChunk[]::new)));
            }
        }
        leaf.sumUp();
        return leaf;
    }
}
