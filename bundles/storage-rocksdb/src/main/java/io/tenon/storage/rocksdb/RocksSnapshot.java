package io.tenon.storage.rocksdb;

import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** The store at one commit. Created by the owner between two commits, shared by all views of it. */
final class RocksSnapshot extends NativeGuard.Resource {
    private final RocksStore store;
    private final Snapshot state;
    private final ReadOptions reading;

    RocksSnapshot(RocksStore store) {
        this.store = store;
        state = store.keepState();
        reading = new ReadOptions().setSnapshot(state);
    }

    /** Options to read single rows. */
    ReadOptions reading() {
        return reading;
    }

    /** Options for one scan; the caller closes them. */
    ReadOptions scanning() {
        return new ReadOptions().setSnapshot(state);
    }

    /** As {@link #scanning}, for a scan whose blocks stay out of the cache. */
    ReadOptions checking() {
        return scanning().setFillCache(false);
    }

    @Override
    void free() {
        reading.close();
        store.dropState(state);
    }
}
