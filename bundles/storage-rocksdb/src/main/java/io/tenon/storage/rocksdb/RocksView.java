package io.tenon.storage.rocksdb;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.session.HeldSnapshot;
import io.tenon.spi.storage.session.HeldView;
import io.tenon.spi.storage.session.SessionGuard;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/** Reads the rows of one commit. */
final class RocksView extends HeldView<RocksSnapshot> {
    private final RocksStore store;
    private final HeldSnapshot<RocksSnapshot> snapshot;
    private final NativeGuard calls;

    RocksView(HeldSnapshot<RocksSnapshot> snapshot, SessionGuard guard, RocksStore store, NativeGuard calls) {
        super(snapshot, guard);
        this.store = store;
        this.snapshot = snapshot;
        this.calls = calls;
    }

    /** Holds the snapshot during the read, too: if another thread closes the view, the memory that the read uses must stay. */
    private <T> T reading(Function<RocksSnapshot, T> read) {
        RocksSnapshot content = content();
        if (!snapshot.acquire()) {
            throw new IllegalStateException("view of commit " + applied() + " is closed");
        }
        try {
            return read.apply(content);
        } finally {
            snapshot.release();
        }
    }

    @Override
    public Optional<byte[]> get(Bucket bucket, byte[] key) {
        byte[] storedKey = RowFormat.storedKey(bucket, key);
        return reading(content -> calls.read(() -> store.get(content.reading(), storedKey))
                .map(storedValue -> calls.errors().value(storedKey, storedValue)));
    }

    @Override
    protected boolean visit(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        return reading(content -> RocksScan.run(store, content::scanning, calls, new RocksScan.Range(bucket, from, toExclusive), visitor));
    }

    /** The rows tell which range the visitor wants. That range is then read from the files. */
    @Override
    public void scanStored(Bucket bucket, byte[] from, RowVisitor visitor) {
        byte[][] last = {from};
        boolean complete = reading(content -> RocksScan.run(store, content::checking, calls, new RocksScan.Range(bucket, from, new byte[0]), (key, value) -> {
            last[0] = key;
            return visitor.row(key, value);
        }));
        byte[] end = complete ? RowFormat.endOf(bucket) : RowFormat.storedKey(bucket, Arrays.copyOf(last[0], last[0].length + 1));
        new TableFileCheck(store, RowFormat.storedKey(bucket, from), end).run(calls);
    }

    @Override
    protected EngineCorruptException corrupt(String damage) {
        return calls.errors().corrupt(damage);
    }
}
