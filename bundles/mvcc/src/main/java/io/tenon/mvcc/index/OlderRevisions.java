package io.tenon.mvcc.index;

import java.util.Arrays;

/**
 * The older revisions of a key that has too many for its leaf. Immutable; a new chunk shares the others. Chunks of like size are joined as
 * in a binary counter, up to {@link #MOST_REVISIONS}, so that n changes of a key cost n log n bytes of copying and not n squared.
 *
 * @param chunks oldest first, at least one; {@code chunks[i].newest <= chunks[i + 1].oldest}
 */
record OlderRevisions(RevisionChunk[] chunks) {
    static final int MOST_REVISIONS = 1024;
    /** This record with its array, or a chunk with its reference. */
    private static final int OBJECT_BYTES = 44;

    static OlderRevisions of(RevisionChunk chunk) {
        return new OlderRevisions(new RevisionChunk[] {chunk});
    }

    OlderRevisions with(RevisionChunk newest) {
        int kept = chunks.length;
        RevisionChunk last = newest;
        while (kept > 0 && chunks[kept - 1].count() <= last.count() && chunks[kept - 1].count() + last.count() <= MOST_REVISIONS) {
            last = last.append(chunks[--kept]);
        }
        RevisionChunk[] more = Arrays.copyOf(chunks, kept + 1);
        more[kept] = last;
        return new OlderRevisions(more);
    }

    /** The chunk that has the newest revision not above this one, opened there; false when all are above. */
    boolean seek(long revision, RevisionCursor revisionCursor) {
        int low = 0;
        int high = chunks.length;
        while (low < high) {
            int middle = low + high >>> 1;
            if (chunks[middle].oldest() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low > 0 && revisionCursor.open(chunks[low - 1].run(), 0).seek(revision);
    }

    RevisionChunk oldest() {
        return chunks[0];
    }

    /** Main revision of the oldest one of the chunk after the first, or the given one when the first is the only one. */
    long oldestAfterFirst(long otherwise) {
        return chunks.length > 1 ? chunks[1].oldest() : otherwise;
    }

    boolean single() {
        return chunks.length == 1;
    }

    /** Without the oldest chunk; not for a single one. */
    OlderRevisions withoutOldest() {
        return new OlderRevisions(Arrays.copyOfRange(chunks, 1, chunks.length));
    }

    OlderRevisions withOldest(RevisionChunk replacement) {
        RevisionChunk[] copy = chunks.clone();
        copy[0] = replacement;
        return new OlderRevisions(copy);
    }

    long heapBytes() {
        long bytes = OBJECT_BYTES;
        for (RevisionChunk chunk : chunks) {
            bytes += OBJECT_BYTES + IndexNode.arrayBytes(chunk.run().length);
        }
        return bytes;
    }

    int count() {
        int count = 0;
        for (RevisionChunk chunk : chunks) {
            count += chunk.count();
        }
        return count;
    }
}
