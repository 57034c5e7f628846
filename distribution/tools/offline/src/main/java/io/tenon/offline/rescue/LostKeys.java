package io.tenon.offline.rescue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.bolt.BoltFile;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The keys that an incomplete rescue lacks, or has in an older state: the last request of the log for each key is compared with the result. Whether a request
 * succeeded is not in the log, so a key may be listed although it is right. Keys that only unreadable records name cannot be listed. Needs memory for all keys.
 */
final class LostKeys {
    private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

    /** The checksum of each key's value in the result. */
    private final NavigableMap<ByteString, Integer> rescued = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    /** The same after the requests, for the keys where that differs or is unconfirmed; empty for a deleted key. */
    private final NavigableMap<ByteString, Optional<Integer>> differing = new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    /** @param database the result */
    LostKeys(Path database) throws IOException {
        try (BoltFile file = BoltFile.open(database)) {
            OlderRows.scan(file, Bucket.KEY, (_, row, value) -> {
                StoredKeyValue stored = StoredKeyValue.parse(value);
                if (RowKeys.isTombstone(row)) {
                    rescued.remove(ByteString.copyFrom(stored.keyBytes()));
                } else if (value.length > 0) {
                    rescued.put(ByteString.copyFrom(stored.keyBytes()), checksum(stored.valueSlice()));
                }
            });
        }
    }

    /** The writes that a request asks for, those of a transaction's success branch last. */
    static List<RequestOp> writes(Entry entry) {
        if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
            return List.of();
        }
        InternalRaftRequest request = RequestCodec.parse(entry.data());
        if (request.hasPut()) {
            return List.of(RequestOp.newBuilder().setRequestPut(request.getPut()).build());
        }
        return request.hasDeleteRange() ? List.of(RequestOp.newBuilder().setRequestDeleteRange(request.getDeleteRange()).build())
                : writes(request.getTxn()).toList();
    }

    private static Stream<RequestOp> writes(TxnRequest txn) {
        return Stream.concat(txn.getFailureList().stream(), txn.getSuccessList().stream())
                .flatMap(op -> op.hasRequestTxn() ? writes(op.getRequestTxn()) : Stream.of(op)).filter(op -> op.hasRequestPut() || op.hasRequestDeleteRange());
    }

    /** Takes the next entry of the log. */
    void add(Entry entry) {
        for (RequestOp write : writes(entry)) {
            if (write.hasRequestDeleteRange()) {
                inRange(differing, write.getRequestDeleteRange()).clear();
                inRange(rescued, write.getRequestDeleteRange()).keySet().forEach(key -> differing.put(key, Optional.empty()));
            } else if (!write.getRequestPut().getIgnoreValue()) {
                ByteString key = write.getRequestPut().getKey();
                Integer value = checksum(write.getRequestPut().getValue());
                if (value.equals(rescued.get(key))) {
                    differing.remove(key);
                } else {
                    // A copy, so that the map does not keep the whole entry.
                    differing.put(ByteString.copyFrom(key.toByteArray()), Optional.of(value));
                }
            }
        }
    }

    /** Takes a key that may have been deleted, although no request says so. */
    void addUnconfirmed(ByteString key) {
        if (rescued.containsKey(key)) {
            differing.put(key, Optional.of(rescued.get(key)));
        }
    }

    private static <V> SortedMap<ByteString, V> inRange(NavigableMap<ByteString, V> keys, DeleteRangeRequest range) {
        ByteString end = range.getRangeEnd();
        if (end.equals(ALL_KEYS)) {
            return keys.tailMap(range.getKey(), true);
        }
        if (end.isEmpty()) {
            return keys.subMap(range.getKey(), true, range.getKey(), true);
        }
        return keys.subMap(range.getKey(), keys.comparator().compare(range.getKey(), end) < 0 ? end : range.getKey());
    }

    private static int checksum(ByteString value) {
        CRC32C crc = new CRC32C();
        crc.update(value.asReadOnlyByteBuffer());
        return (int) crc.getValue();
    }

    int count() {
        return differing.size();
    }

    /** One line for each key, in their order. */
    Stream<String> lines() {
        return differing.keySet().stream().map(key -> stateOf(key) + StoreFindings.escaped(key.toByteArray()));
    }

    private String stateOf(ByteString key) {
        if (!rescued.containsKey(key)) {
            return "lost     ";
        }
        return differing.get(key).map(value -> value.equals(rescued.get(key)) ? "unsure   " : "older    ").orElse("deleted  ");
    }
}
