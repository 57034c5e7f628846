package io.tenon.runtime.member.encryption;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowVisitor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The plain rows of a view of an encrypted store. Thread-safe. */
final class EncryptedView implements EngineView {
    private static final byte[] NO_BOUND = {};

    private final EngineView stored;
    private final EncryptedRows rows;
    private final OpenedRowCache cache;
    /** The engine orders these buckets by hashes. The state machines have all of these names in the heap anyway. */
    private final Map<Bucket, List<byte[]>> sortedNames = new ConcurrentHashMap<>();

    EncryptedView(EngineView stored, EncryptedRows rows, OpenedRowCache cache) {
        this.cache = cache;
        this.stored = stored;
        this.rows = rows;
    }

    @Override
    public LogMark applied() {
        return stored.applied();
    }

    @Override
    public Optional<byte[]> get(Bucket bucket, byte[] key) {
        if (bucket == Bucket.TENON) {
            return Optional.ofNullable(tallies().get(key));
        } else if (bucket == Bucket.KEY) {
            return stored.get(bucket, key).map(value -> cache.open(rows, key, value));
        }
        byte[] storedKey = rows.storedKey(bucket, key);
        return stored.get(bucket, storedKey).filter(_ -> !EncryptedRows.isHeader(bucket, key)).map(value -> rows.open(bucket, storedKey, value).value());
    }

    /** The rows that an engine has in {@link Bucket#TENON} for the same plain rows. */
    private NavigableMap<byte[], byte[]> tallies() {
        Map<Bucket, BucketTally> tallies = new HashMap<>(StoreHeader.of(stored, rows.key()).tallies());
        for (byte[] key : EncryptedRows.POSITION) {
            stored.get(Bucket.META, key).ifPresent(value -> tallies.put(Bucket.META, tallies.getOrDefault(Bucket.META, BucketTally.EMPTY).plus(key, value)));
        }
        NavigableMap<byte[], byte[]> encoded = new TreeMap<>(Arrays::compareUnsigned);
        tallies.forEach((bucket, tally) -> encoded.put(BucketTally.key(bucket), tally.toBytes()));
        return encoded;
    }

    private RowVisitor opening(Bucket bucket, RowVisitor visitor) {
        return (key, value) -> {
            if (EncryptedRows.isHeader(bucket, key)) {
                return true;
            }
            EncryptedRows.Row plain = rows.open(bucket, key, value);
            return visitor.row(plain.key(), plain.value());
        };
    }

    @Override
    public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        if (bucket == Bucket.KEY && from.length > 0 && toExclusive.length > 0) {
            stored.scan(bucket, from, toExclusive, (key, value) -> visitor.row(key, cache.open(rows, key, value)));
        } else if (bucket == Bucket.TENON || EncryptedRows.hasNames(bucket)) {
            scanSorted(bucket, from, toExclusive, visitor);
        } else {
            stored.scan(bucket, from, toExclusive, opening(bucket, visitor));
        }
    }

    private void scanSorted(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        List<byte[]> names = sortedNames.computeIfAbsent(bucket, this::sortNames);
        int first = Collections.binarySearch(names, from, Arrays::compareUnsigned);
        for (byte[] name : names.subList(first < 0 ? -first - 1 : first, names.size())) {
            if (toExclusive.length > 0 && Arrays.compareUnsigned(name, toExclusive) >= 0 || !visitor.row(name.clone(), present(bucket, name))) {
                return;
            }
        }
    }

    private byte[] present(Bucket bucket, byte[] key) {
        return get(bucket, key).orElseThrow(() -> new EngineCorruptException("a row of bucket " + bucket.bucketName() + " is found by a scan, but not by its key"));
    }

    private List<byte[]> sortNames(Bucket bucket) {
        if (bucket == Bucket.TENON) {
            return List.copyOf(tallies().keySet());
        }
        List<byte[]> names = new ArrayList<>();
        stored.scanVerified(bucket, opening(bucket, (name, _) -> names.add(name)));
        names.sort(Arrays::compareUnsigned);
        return List.copyOf(names);
    }

    @Override
    public void scanVerified(Bucket bucket, RowVisitor visitor) {
        if (bucket == Bucket.TENON || EncryptedRows.hasNames(bucket)) {
            scan(bucket, NO_BOUND, NO_BOUND, visitor);
        } else {
            stored.scanVerified(bucket, opening(bucket, visitor));
        }
    }

    @Override
    public void scanKeyspace(KeyspaceVisitor visitor) {
        stored.scanKeyspace(new KeyspaceVisitor() {
            @Override
            public boolean row(byte[] key, byte[] value) {
                return visitor.row(key, rows.open(Bucket.KEY, key, value).value());
            }

            @Override
            public boolean head(byte[] key, byte[] head, int rowBytes, int checksum) {
                return rows.visitHead(key, head, visitor).orElseGet(() -> visitor.row(key, present(Bucket.KEY, key)));
            }
        });
    }

    /**
     * A bucket of names is visited in the engine's order, because a check takes a new view for each piece, and would sort all names each time. Its
     * {@code from} is a visited key with a zero byte behind it, as each check continues.
     */
    @Override
    public void scanStored(Bucket bucket, byte[] from, RowVisitor visitor) {
        if (bucket == Bucket.TENON) {
            stored.scanStored(bucket, NO_BOUND, (_, _) -> true);
            scan(bucket, from, NO_BOUND, visitor);
        } else if (EncryptedRows.hasNames(bucket) && from.length > 0) {
            byte[] visited = rows.storedKey(bucket, Arrays.copyOf(from, from.length - 1));
            stored.scanStored(bucket, Arrays.copyOf(visited, visited.length + 1), opening(bucket, visitor));
        } else {
            stored.scanStored(bucket, from, opening(bucket, visitor));
        }
    }

    @Override
    public long count(Bucket bucket) {
        if (bucket == Bucket.TENON) {
            return tallies().size();
        }
        return stored.count(bucket) - (bucket == Bucket.META && stored.get(bucket, EncryptedRows.HEADER).isPresent() ? 1 : 0);
    }

    @Override
    public void close() {
        stored.close();
    }
}
