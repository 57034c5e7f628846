package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.memory.HeapBudget;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The revision at which a recovered cluster has left an earlier timeline. No file records it, and ids do not identify a history (ADR 65). So it is found in
 * the data: it is the last revision at which the earlier timeline had exactly the keys that the later one began with.
 *
 * @param firstRevision  the earlier timeline has every state from this one up to the branch
 * @param hasLaterWrites the later cluster was written before its first base, at unknown times
 */
public record BranchPoint(Timeline.Name parent, long firstRevision, long revision, boolean hasLaterWrites) {
    /** A key takes about 90 bytes, and the keys may have a quarter of the heap. */
    private static final long MAX_KEYS = HeapBudget.TASK.bytes() / 90;

    /**
     * Reads the first base of the later timeline and the end of the earlier one; blocks. Empty if the earlier one never had that state, or if it has no keys.
     *
     * @param baseRevision of the first base of the later timeline
     */
    static Optional<BranchPoint> find(Recovery later, long baseRevision, Recovery earlier, Catalog catalog) throws IOException {
        List<BackupStatus.Range> ranges = catalog.ranges().stream().filter(range -> range.first().revision() < baseRevision).toList();
        if (ranges.isEmpty()) {
            return Optional.empty();
        }
        long endRevision = Math.min(baseRevision, ranges.getLast().last().revision());
        FirstBase base = new FirstBase(endRevision);
        later.visit(baseRevision + 1, baseRevision, base);
        for (BackupStatus.Range range : ranges.reversed()) {
            long from = Math.max(base.inherited.lastRevision, range.first().revision());
            long to = Math.min(endRevision, range.last().revision());
            if (base.inherited.sum != 0 && from <= to) {
                Search search = new Search(base.inherited.sum, from);
                earlier.visit(from + 1, to, search);
                search.advanceTo(to + 1);
                if (search.matchRevision > 0 && base.hasAllWrites(search.matchRevision, baseRevision)) {
                    return Optional.of(new BranchPoint(catalog.timeline().name(), range.first().revision(), search.matchRevision, base.laterCount > 0));
                }
            }
        }
        return Optional.empty();
    }

    /** Divides the rows of the later timeline's first base into those that the earlier timeline may have, and later ones. */
    private static final class FirstBase implements Replay.Visitor {
        private final RunningDigest inherited = new RunningDigest();
        private final long endRevision;
        /** 0 unless a restore has raised the revision beyond the end of the earlier timeline. */
        private long raisedRevision;
        /** The number of revisions beyond that end which have a row, and the last of them. */
        private long laterCount;
        private long lastLaterRevision;

        FirstBase(long endRevision) {
            this.endRevision = endRevision;
        }

        @Override
        public void row(Replay.KeyRow row) throws IOException {
            if (row.revision() <= endRevision) {
                inherited.apply(row);
            } else if (row.revision() > lastLaterRevision) {
                laterCount++;
                lastLaterRevision = row.revision();
            }
        }

        @Override
        public void raised(long revision) {
            raisedRevision = revision > endRevision ? revision : raisedRevision;
        }

        /** False if a compaction has removed writes between the branch and the base, which no timeline has then. */
        boolean hasAllWrites(long branchRevision, long baseRevision) {
            return Math.max(branchRevision, raisedRevision) + laterCount == baseRevision;
        }
    }

    /** Compares the state after each revision. Rows that come again after a damaged file lead to the same state before the next comparison. */
    private static final class Search implements Replay.Visitor {
        private final RunningDigest keys = new RunningDigest();
        private final long wantedDigest;
        /** The states before this revision are compared already, or are too old. */
        private long revision;
        /** 0 until a state has matched. */
        private long matchRevision;

        Search(long wantedDigest, long firstRevision) {
            this.wantedDigest = wantedDigest;
            revision = firstRevision;
        }

        @Override
        public void row(Replay.KeyRow row) throws IOException {
            advanceTo(row.revision());
            keys.apply(row);
        }

        void advanceTo(long next) {
            if (next > revision) {
                matchRevision = keys.sum == wantedDigest ? next - 1 : matchRevision;
                revision = next;
            }
        }
    }

    /** An incremental set hash of a keyspace. */
    private static final class RunningDigest {
        private final Map<Long, Long> versionByKey = new HashMap<>();
        /** The sum of the map's values. */
        private long sum;
        private long lastRevision;

        void apply(Replay.KeyRow row) throws IOException {
            long key = hash(row.key());
            sum -= versionByKey.getOrDefault(key, 0L);
            if (row.isTombstone()) {
                versionByKey.remove(key);
            } else {
                long version = hash(ByteString.copyFrom(row.kv().duplicate()));
                versionByKey.put(key, version);
                sum += version;
            }
            lastRevision = Math.max(lastRevision, row.revision());
            if (versionByKey.size() > MAX_KEYS) {
                throw new IOException("the comparison of two timelines has more than " + MAX_KEYS + " keys, too many for the heap; raise TENON_HEAP");
            }
        }

        private static long hash(ByteString bytes) {
            return StateHash.EMPTY.withKey(bytes.toByteArray()).keysDigest();
        }
    }
}
