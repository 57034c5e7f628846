package io.tenon.offline.rescue;

import com.google.protobuf.ByteString;
import io.tenon.bolt.BoltFile;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.storage.Bucket;
import io.tenon.wal.DamagedLog;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Snapshot files that a rescue may use. A file does not say which cluster it is from, and those from before a restore stay in their folder, with places in a
 * log that is gone. So a file's place counts only if the log confirms it, and a file whose rows contradict the member's store is not used.
 */
final class SnapshotSources {
    private static final byte[] KEYS = Bucket.KEY.bucketName().getBytes(StandardCharsets.US_ASCII);

    /** How the rows of a snapshot relate to those of a store. */
    enum Relation {
        /** A revision has other content in the snapshot: it is from another cluster, or from before a restore. */
        CONFLICTS,
        /** The snapshot has the store's newest row. */
        CONTAINS,
        /** The snapshot is older, or a compaction has removed that row. */
        UNKNOWN
    }

    private SnapshotSources() {
    }

    /** The file at this path, or those in the folder, the most recently written first. */
    static List<Path> in(Path place) throws IOException {
        if (!Files.isDirectory(place)) {
            return Files.exists(place) ? List.of(place) : List.of();
        }
        try (Stream<Path> entries = Files.list(place)) {
            return entries.filter(file -> file.toString().endsWith(".db") && Files.isRegularFile(file))
                    .sorted(Comparator.comparingLong((Path file) -> file.toFile().lastModified()).thenComparing(Path::getFileName).reversed()).toList();
        }
    }

    /** Compares each row of the keyspace that both have. */
    static Relation relation(Path snapshot, DamagedStore store) throws IOException {
        try (BoltFile file = BoltFile.open(snapshot)) {
            Relation[] relation = {Relation.UNKNOWN};
            store.read(new StoreFindings((bucket, key, value) -> {
                if (bucket == Bucket.KEY && relation[0] != Relation.CONFLICTS) {
                    relation[0] = file.value(KEYS, key).map(other -> Arrays.equals(other, value) ? Relation.CONTAINS : Relation.CONFLICTS)
                            .orElse(Relation.UNKNOWN);
                }
            }));
            return relation[0];
        }
    }

    /** True if both have the same value of a key at the same revision. */
    static boolean sharesRow(Path snapshot, DamagedStore store) throws IOException {
        try (BoltFile file = BoltFile.open(snapshot)) {
            boolean[] shares = {false};
            store.read(new StoreFindings((bucket, key, value) -> shares[0] = shares[0]
                    || (bucket == Bucket.KEY && value.length > 0 && file.value(KEYS, key).filter(other -> Arrays.equals(other, value)).isPresent())));
            return shares[0];
        }
    }

    /**
     * True if the log is the one that a snapshot was made from: it has an entry of the snapshot's term at its place, and before that the request that wrote
     * the snapshot's newest value, or no put at all.
     */
    static boolean isOfLog(StoreFindings snapshot, DamagedLog log) throws IOException {
        long place = snapshot.applied().orElse(0);
        // A restored database has the first term, whatever its origin.
        if (snapshot.term() <= 1 || log.entry(place).filter(entry -> entry.term() == snapshot.term()).isEmpty()) {
            return false;
        }
        return hasNewestPut(snapshot, log) || !hasPut(log, place, _ -> true);
    }

    /** True if the log has, up to the snapshot's place, a request that puts its newest value. */
    static boolean hasNewestPut(StoreFindings snapshot, DamagedLog log) throws IOException {
        Optional<StoredKeyValue> newest = snapshot.newestPut();
        return newest.isPresent() && hasPut(log, snapshot.applied().orElse(0),
                put -> put.getValue().equals(newest.get().valueSlice()) && put.getKey().equals(ByteString.copyFrom(newest.get().keyBytes())));
    }

    private static boolean hasPut(DamagedLog log, long lastIndex, Predicate<PutRequest> wanted) throws IOException {
        boolean[] found = {false};
        log.forEach(1, lastIndex, entry -> found[0] = found[0]
                || LostKeys.writes(entry).stream().filter(RequestOp::hasRequestPut).map(RequestOp::getRequestPut).anyMatch(wanted));
        return found[0];
    }
}
